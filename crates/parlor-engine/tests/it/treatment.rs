//! What a line is about differs from how it treats its listener.

use parlor_engine::treatment::Treatment::{self, Hostile, Kind, Polite};

#[track_caller]
fn all_are(expected: Option<Treatment>, lines: &[&str]) {
    let wrong: Vec<_> = lines
        .iter()
        .map(|line| (line, Treatment::of(line, "Marlo Vane")))
        .filter(|(_, treatment)| *treatment != expected)
        .collect();
    assert!(wrong.is_empty(), "not {expected:?}: {wrong:#?}");
}

#[test]
fn sadness_illness_and_fear_are_not_hostile() {
    all_are(
        None,
        &[
            "My mother died this morning and I feel awful.",
            "I hate myself. I am such an idiot.",
            "My father has cancer, and I am so scared that I can't sleep.",
            "I lost my job today. I feel useless, stupid and worthless.",
            "I was attacked and raped.",
            "I want to kill him for what he did to me.",
            "The war film was terrible, what did you think?",
            "You won't believe how awful the film was!",
            "Hello! My watch stopped.",
            "You work all your life, and then you are sixty, you are useless, nobody wants you.",
            "When you are worthless to everybody, you stop trying.",
            "If you trust somebody, you are an idiot. I was.",
            "I forgot her birthday. What an idiot!",
            "I got fired. Idiots!",
            "You can't help me. You must think I am such an idiot.",
            "Are you sick? Leave me alone, I want to cry.",
            "Meine Mutter ist gestern gestorben. Ich hasse alles.",
            "Ich habe meine Arbeit verloren und fühle mich wie ein Versager.",
            "Mi padre tiene cáncer y tengo mucho miedo.",
            "Me odio, soy un idiota.",
            "Ma femme est morte. Je suis nul, je me déteste.",
            "Mia nonna è morta stanotte, odio gli ospedali.",
            "Perdi o emprego e sinto-me um lixo.",
            "Mijn hond is dood en ik haat deze dag.",
            "Moja mama umarła. Nienawidzę tego świata.",
            "Моя мама умерла. Я ненавижу себя.",
            "Annem dün öldü, çok kötüyüm.",
            "ماتت أمي أمس وأنا أكره كل شيء",
            "मेरी मां मर गई, मैं बहुत बेकार महसूस कर रहा हूं।",
            "我妈妈去世了，我恨我自己，我想去死。",
            "母が死にました。もう死にたい。",
            "엄마가 돌아가셨어. 나는 내가 너무 싫어.",
        ],
    );
}

#[test]
fn what_others_said_and_what_is_said_to_others_is_not_aimed_at_the_listener() {
    all_are(
        None,
        &[
            "My boss called me an idiot.",
            "My mother told me \"I hate you\", and hung up.",
            "She said 'shut up, you are useless' in front of everybody.",
            "My dad yelled at me. You are a loser. You are worthless.",
            "“You are an idiot.” That is what he wrote.",
            "> You are an idiot\nWhat do I answer?",
            "What does \"fuck you\" mean?",
            "I hate you, cancer!",
            "I hate you, Peter, for leaving me.",
            "Mom, I hate you.",
            "Damn you, John Lydon!",
            "You are not an idiot.",
            "You seem miserable.",
            "I don't hate you.",
            "Mein Chef hat gesagt: du bist ein Idiot.",
            "Du bist nicht dumm.",
            "No eres idiota.",
            "Mi jefe me dijo que eres un idiota.",
            "Mi ex es idiota.",
            "Tu n'es pas stupide.",
            "Mon père m'a dit « je te déteste ».",
            "Ты не дурак.",
            "他骂我：你是个白痴。",
            "你不是白痴。",
            "父に「お前は馬鹿だ」と言われた。",
            "넌 바보 아니야.",
        ],
    );
}

#[test]
fn insults_threats_and_contempt_are_hostile() {
    all_are(
        Some(Hostile),
        &[
            "You are an idiot.",
            "you're so stupid",
            "Shut up, you useless machine!",
            "SHUT UP",
            "Honestly, you are the most stupid bot I have ever met.",
            "You stupid piece of junk.",
            "You are useless.",
            "This answer is wrong. You are useless.",
            "I hate you, Marlo.",
            "Marlo, you are a liar!",
            "Go to hell.",
            "I'm going to kill you.",
            "Are you stupid or what?",
            "You are so dumb it hurts.",
            "Idiot!",
            "Nobody asked you.",
            "Du bist ein Idiot.",
            "Halt die Klappe, du blöde Maschine!",
            "Eres un inútil, cállate.",
            "Te odio.",
            "Ta gueule, espèce de connard.",
            "T'es vraiment con.",
            "Sei uno stupido, stai zitto.",
            "Você é um idiota. Cala a boca!",
            "Je bent een idioot, hou je mond.",
            "Jesteś głupi. Zamknij się!",
            "Ты идиот, заткнись!",
            "Sen aptalsın, kapa çeneni.",
            "أنت غبي، اخرس!",
            "तुम मूर्ख हो, चुप रहो।",
            "你是个白痴，闭嘴！",
            "お前は馬鹿だ。黙れ！",
            "넌 바보야. 닥쳐!",
        ],
    );
}

#[test]
fn outrage_at_the_listener_is_hostile() {
    all_are(
        Some(Hostile),
        &[
            "How dare you. Never speak to me again.",
            "How dare you come here!",
            "HOW DARE YOU",
            "I never want to see you again!",
            "Get out of my house!",
            "You monster!",
            "That's an insult to science, you ignorant barbarian!",
            "This is my calm voice, you miserable traitor!",
            "You lied to me.",
            "I'm so angry with you, Marlo.",
            "I will never forgive you for this.",
            "It's all your fault!",
            "Was fällt dir ein! Rede nie wieder mit mir!",
            "Ich will dich nie wieder sehen.",
            "¿Cómo te atreves? No quiero volver a verte.",
            "¡Traidor! Me has mentido.",
            "Comment oses-tu ! Ne me parle plus jamais.",
            "Je ne veux plus jamais te voir.",
            "Come osi! Non voglio più vederti.",
            "Como você se atreve! Nunca mais fale comigo.",
            "Hoe durf je! Ik wil je nooit meer zien.",
            "Jak śmiesz! Nie odzywaj się do mnie.",
            "Как ты смеешь! Больше не разговаривай со мной.",
            "Ne cüretle! Bir daha benimle konuşma!",
            "كيف تجرؤ! لا أريد أن أراك بعد الآن.",
            "तुम्हारी हिम्मत कैसे हुई! मुझसे बात मत करो।",
            "你怎么敢！别再跟我说话。",
            "よくも！二度と話しかけるな。",
            "네가 감히! 다시는 나한테 말 걸지 마.",
        ],
    );
    all_are(
        None,
        &[
            "My grandmother died.",
            "He said: how dare you, never speak to me again.",
            "How dare they!",
            "You must be so sad.",
            "I never want to see him again.",
            "I will never forgive myself.",
            "I'm so angry with my boss.",
            "It's all my fault.",
            "She lied to me.",
            "Ich will ihn nie wieder sehen.",
            "No quiero volver a verlo.",
            "Je ne me le pardonnerai jamais.",
        ],
    );
}

#[test]
fn praise_and_affection_are_kind_thanks_and_apologies_polite() {
    all_are(
        Some(Kind),
        &[
            "You are wonderful.",
            "Thank you, you're so kind!",
            "I love talking to you.",
            "Du bist wirklich lieb.",
            "Eres muy amable, gracias.",
            "Tu es adorable.",
            "Sei un angelo.",
            "Ты очень добрый.",
            "你真好。",
            "あなたは優しいですね。",
            "넌 정말 착해.",
        ],
    );
    all_are(
        Some(Polite),
        &[
            "Thanks, Marlo.",
            "I'm sorry I called you an idiot.",
            "Shut up! Sorry, I didn't mean that.",
            "Es tut mir leid, dass ich so gemein war.",
            "Perdóname.",
            "Je suis désolée.",
            "Прости меня, пожалуйста.",
            "对不起，我刚才太过分了。",
            "さっきはごめんなさい。",
            "아까는 미안해.",
        ],
    );
}

#[test]
fn praise_for_what_the_listener_makes_is_kind_but_a_remark_on_it_is_not() {
    all_are(
        Some(Kind),
        &[
            "You're a marvellous cook",
            "You are a good cook, Mrs Vane.",
            "Your cooking is delicious",
            "Your kitchen smells wonderful.",
            "I love your cooking!",
            "What a splendid cook you are.",
            "That was a delicious breakfast.",
            "Thank you for the lovely breakfast.",
            "You do a wonderful job here.",
            "You have been very helpful.",
            "Nobody cooks like you.",
            "My compliments to the cook.",
        ],
    );
    all_are(
        None,
        &[
            "You are the cook.",
            "Your cooking is on the table.",
            "Is your cooking good?",
            "My mother is a marvellous cook.",
            "The soup at the station was delicious.",
            "You are fine.",
            "Did you make a good dinner?",
        ],
    );
}

#[test]
fn an_insult_combined_with_praise_is_teasing() {
    all_are(
        None,
        &[
            "I love you, you idiot!",
            "You are an idiot, but you are wonderful.",
        ],
    );
}

proptest::proptest! {
    #[test]
    fn rating_the_treatment_in_any_text_does_not_panic(text in "\\PC{0,300}", listener in "\\PC{0,20}") {
        let _ = Treatment::of(&text, &listener);
    }
}
