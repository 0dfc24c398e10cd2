//! What a world file may say about values, and how a player's values follow the versions of a line.

use chrono::DateTime;
use parlor_check::load;
use parlor_model::talks::plot::{
    DeclaredChange, LinePlot, PlayerValues, PlotMark, StoryValue, TakenAction, ValueRules,
    ValuedLine,
};
use parlor_model::talks::talk::TalkLine;
use parlor_model::{ActionId, ConversationId, LineEdit, MessageId};
use parlor_world::vocabulary::Vocabulary;
use serde_json::{Value, json};
use uuid::Uuid;

const TALK: ConversationId = ConversationId(Uuid::nil());
const PURSE: &str = "values = { coins = { start = 6, min = 0 }, lit = { start = false } }\n";

fn rules_of(plot: &str) -> Result<ValueRules, String> {
    let source = format!(
        "world.name = \"inn\"\ncharacters = [{{ name = \"Maud\" }}, {{ name = \"Bram\" }}]\n{plot}"
    );
    let world = load(&source, "inn.toml", &Vocabulary::default(), &|_| {
        Err(String::new())
    });
    world
        .map(|world| world.plot.values.clone())
        .map_err(|problems| problems.to_string())
}

#[test]
fn each_mistake_about_values_is_reported_with_its_remedy() {
    let action = |keys: &str| {
        format!("{PURSE}actions = [{{ name = \"sell\", description = \"Sell.\", {keys} }}]")
    };
    for (plot, remedy) in [
        ("values.coins.start = 1.5".to_owned(), "a smaller unit"),
        (
            "values.coins = { start = 1, min = 2 }".to_owned(),
            "from min to max",
        ),
        (
            "values.lit = { start = true, max = 1 }".to_owned(),
            "a flag has no bounds",
        ),
        (
            "world.players_only_play = true\nworld.access = 'open'".to_owned(),
            "leave out 'access'",
        ),
        ("values.'my/coins'.start = 1".to_owned(), "such as has_room"),
        (action("change = { coin = 1 }"), "coins"),
        (
            action("change = { coins = \"-2 * price\" }"),
            "the whole number that is added",
        ),
        (action("change.coins.argument = 'price'"), "minimum = 1"),
        (
            action(
                "change.coins.argument = 'n', parameters = { required = ['n'], properties.n.type = 'integer' }",
            ),
            "with a minimum",
        ),
        (
            action("change.coins = { argument = 'n', by = 2 }"),
            "times = -2",
        ),
        (action("change = { lit = 1 }"), "true or false"),
        (action("only_if.values.coins.max = -1"), "can never meet"),
        (
            action("change.coins = 11").replace("min = 0", "min = 0, max = 10"),
            "always break a bound",
        ),
        (action("only_if.values.coins = 5"), "{ min = 5 }"),
        (
            action("only_if.values.coins = { min = 5, most = 6 }"),
            "{ min = 5 }",
        ),
    ] {
        let problems = rules_of(&plot).unwrap_err();
        assert!(problems.contains(remedy), "{plot}: {problems}");
    }
}

struct Purse {
    rules: ValueRules,
    values: PlayerValues,
    actions: u32,
    /// The name of the next action.
    action: &'static str,
}

impl Purse {
    fn new() -> Self {
        Self {
            rules: rules_of(PURSE).unwrap(),
            values: PlayerValues::default(),
            actions: 0,
            action: "sell",
        }
    }

    fn with_rules(plot: &str) -> Self {
        Self {
            rules: rules_of(plot).unwrap(),
            ..Self::new()
        }
    }

    /// Why a line can be neither deleted nor regenerated.
    fn refusal_to_undo(&self, line: &TalkLine) -> String {
        let deleted = line.edited(&LineEdit::Delete).unwrap();
        let refusal = self
            .values
            .after_lines([ValuedLine::of(TALK, &deleted)], &self.rules)
            .unwrap_err();
        assert_eq!(
            self.values
                .before_line(ValuedLine::of(TALK, line), &self.rules)
                .unwrap_err(),
            refusal
        );
        refusal.to_string()
    }

    fn now(&self) -> Value {
        json!(self.values.current(&self.rules))
    }

    fn follow(&mut self, line: TalkLine) -> TalkLine {
        let lines = [ValuedLine::of(TALK, &line)];
        self.values = self.values.after_lines(lines, &self.rules).unwrap();
        line
    }

    /// Adds an action to the latest version of a line.
    fn act(&mut self, mut line: TalkLine, change: Value) -> TalkLine {
        self.actions += 1;
        line.changes
            .add_plot(LinePlot(vec![PlotMark::Action(TakenAction {
                id: ActionId(Uuid::from_u128(self.actions.into())),
                talk: TALK,
                character: "maud".parse().unwrap(),
                name: self.action.to_owned(),
                arguments: json!({"for": "Ann"}),
                revision: 0,
                withdrawn_in: None,
                change: Some(DeclaredChange {
                    values: serde_json::from_value(change).unwrap(),
                    version: None,
                }),
            })]));
        self.follow(line)
    }

    fn say(&mut self, change: Value) -> TalkLine {
        let at = DateTime::from_timestamp(self.actions.into(), 0).unwrap();
        self.act(
            TalkLine::narration(MessageId(Uuid::nil()), "There.".to_owned(), at),
            change,
        )
    }

    fn edit(&mut self, line: &TalkLine, edit: &LineEdit) -> TalkLine {
        self.follow(line.edited(edit).unwrap())
    }
}

#[test]
fn every_kept_version_brings_its_own_change_back_however_often_it_is_chosen() {
    let mut purse = Purse::new();
    let mut line = purse.say(json!({"coins": 0}));
    for version in 1..30 {
        let added = line.edited(&LineEdit::Add(version.to_string())).unwrap();
        line = purse.act(added, json!({"coins": version}));
    }

    for version in (0..20).cycle().step_by(7).take(500) {
        line = purse.edit(&line, &LineEdit::Choose(version));
        assert_eq!(purse.now()["coins"], 6 + line.text.parse::<i64>().unwrap());
    }
    assert!(line.changes.plot.actions().count() < 250);

    let deleted = purse.edit(&line, &LineEdit::Delete);
    assert_eq!(purse.now()["coins"], 6);
    assert!(!json!(deleted).to_string().contains("Ann"));
}

#[test]
fn a_version_comes_back_only_while_the_values_meet_the_condition_of_its_action() {
    let once = "actions = [{ name = 'sell', description = 'Sell.', only_if.values.lit = false }]";
    let mut purse = Purse::with_rules(&format!("{PURSE}{once}"));
    let reward = json!({"coins": 100, "lit": true});
    let first = purse.say(reward.clone());
    let first = purse.edit(&first, &LineEdit::Add("No.".to_owned()));
    let second = purse.say(reward);

    let chosen = first.edited(&LineEdit::Choose(0)).unwrap();
    let refused = purse
        .values
        .after_lines([ValuedLine::of(TALK, &chosen)], &purse.rules);
    assert_eq!(
        refused.unwrap_err().to_string(),
        "lit no longer allows the action sell"
    );

    purse.edit(&second, &LineEdit::Delete);
    purse.follow(chosen);
    assert_eq!(purse.now(), json!({"coins": 106, "lit": true}));
}

#[test]
fn undoing_a_change_after_the_game_has_set_the_values_moves_a_number_and_leaves_a_flag() {
    let mut purse = Purse::new();
    let sale = purse.say(json!({"coins": -4, "lit": true}));
    purse.values.set("coins", StoryValue::Number(10));
    purse.values.set("lit", StoryValue::Flag(true));
    assert_eq!(purse.now(), json!({"coins": 10, "lit": true}));

    purse.edit(&sale, &LineEdit::Delete);
    assert_eq!(purse.now(), json!({"coins": 14, "lit": true}));
}

#[test]
fn old_changes_still_count_when_they_can_no_longer_be_undone() {
    let mut purse = Purse::new();
    let first = purse.say(json!({"coins": 1, "lit": true}));
    for _ in 0..1_000 {
        purse.say(json!({"coins": 1}));
    }
    purse.edit(&first, &LineEdit::Delete);
    assert_eq!(purse.now(), json!({"coins": 1_007, "lit": true}));
}

#[test]
fn a_value_that_a_changed_file_has_left_beyond_its_bound_can_only_move_towards_it() {
    let mut purse = Purse::new();
    purse.say(json!({"coins": 20}));
    let rules = rules_of("values.coins = { start = 0, max = 10 }").unwrap();
    let values = purse.values.current(&rules);
    assert_eq!(json!(values), json!({"coins": 26}));

    let add = |coins| {
        rules.apply_change(
            "sell",
            &values,
            &[("coins".to_owned(), StoryValue::Number(coins))].into(),
        )
    };
    assert!(add(-1).is_ok());
    assert_eq!(
        add(1).unwrap_err().to_string(),
        "coins would be 27, and can't go above 10"
    );
}

const BUYING_BACK: &str = "actions = [
    { name = 'buy_back', description = 'Buy.', only_if.values.lit = true },
    { name = 'admit', description = 'Admit.', only_if.values.coins.min = 10 },
]";

#[test]
fn a_line_cannot_be_undone_while_the_condition_of_a_later_action_rests_on_it() {
    let mut purse = Purse::with_rules(&format!("{PURSE}{BUYING_BACK}"));
    let purchase = purse.say(json!({"coins": -6, "lit": true}));
    purse.action = "buy_back";
    let resale = purse.say(json!({"coins": 3, "lit": false}));

    assert_eq!(
        purse.refusal_to_undo(&purchase),
        "the later action buy_back depends on what this line did to lit"
    );
    purse.edit(&resale, &LineEdit::Delete);
    purse.edit(&purchase, &LineEdit::Delete);
    assert_eq!(purse.now(), json!({"coins": 6, "lit": false}));
}

#[test]
fn of_two_lines_that_each_meet_a_later_condition_only_one_can_be_undone() {
    let mut purse = Purse::with_rules(&format!("{PURSE}{BUYING_BACK}"));
    let wages = [
        purse.say(json!({"coins": 4})),
        purse.say(json!({"coins": 4})),
    ];
    purse.action = "admit";
    purse.say(json!({}));

    purse.edit(&wages[1], &LineEdit::Delete);
    assert!(purse.refusal_to_undo(&wages[0]).contains("admit"));
}

#[test]
fn a_new_version_of_an_old_line_cannot_sell_a_thing_before_it_was_bought() {
    let mut purse = Purse::with_rules(&format!("{PURSE}{BUYING_BACK}"));
    let greeting = purse.say(json!({}));
    let purchase = purse.say(json!({"coins": -6, "lit": true}));

    purse.action = "buy_back";
    let regenerated = greeting.edited(&LineEdit::Add("Sold.".to_owned())).unwrap();
    purse.act(regenerated, json!({"coins": 3, "lit": false}));
    assert_eq!(purse.now(), json!({"coins": 3, "lit": false}));
    assert!(purse.refusal_to_undo(&purchase).contains("buy_back"));
}

#[test]
fn a_value_can_stop_at_its_bounds_and_undoing_returns_what_was_applied() {
    let mut purse = Purse::with_rules(
        "values.health = { start = 70, min = 0, max = 100, stop_at_bounds = true }",
    );
    let cure = purse.say(json!({"health": 40}));
    assert_eq!(purse.now()["health"], 100);
    let blow = purse.say(json!({"health": -500}));
    assert_eq!(purse.now()["health"], 0);

    assert!(purse.refusal_to_undo(&cure).contains("can't go below 0"));
    purse.edit(&blow, &LineEdit::Delete);
    assert_eq!(purse.now()["health"], 100);
    purse.edit(&cure, &LineEdit::Delete);
    assert_eq!(purse.now()["health"], 70);
}

#[test]
fn a_fine_can_take_all_that_is_left_of_the_money_with_which_a_purchase_is_refused() {
    let mut purse = Purse::with_rules(
        "values.coins = { start = 6, min = 0, max = 10 }
         actions = [{ name = 'fine', description = 'Fine.', change.coins = -40, stop_at_bounds = true }]",
    );
    let price = [("coins".to_owned(), StoryValue::Number(-7))].into();
    let values = purse.values.current(&purse.rules);
    assert!(purse.rules.apply_change("sell", &values, &price).is_err());

    purse.action = "fine";
    let fine = purse.say(json!({"coins": -40}));
    assert_eq!(purse.now()["coins"], 0);
    purse.edit(&fine, &LineEdit::Delete);
    assert_eq!(purse.now()["coins"], 6);
}
