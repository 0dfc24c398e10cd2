//! The token budget for lore in a prompt, and how it is divided among entries.

/// Lore may use 1/`SHARE` of a prompt.
const SHARE: usize = 4;
/// Constant entries may use 1/`CONSTANT_SHARE` of a prompt if nothing else describes the character.
const CONSTANT_SHARE: usize = 2;
/// Entries with keys keep 1/`KEYED_SHARE` of the budget, however long the constant ones are.
const KEYED_SHARE: usize = 4;
/// A constant entry is never cut below this many tokens; if there are too many entries for that, the least important
/// are dropped.
const CONSTANT_TOKENS_MIN: usize = 32;

/// How many tokens of a prompt lore may use.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LoreBudget {
    /// The total budget; only constant entries may exceed it.
    pub tokens: usize,
    /// The budget for all constant entries together.
    pub constant_tokens: usize,
}

impl LoreBudget {
    /// The budget in a prompt of `context_tokens` for a character whose persona takes `persona_tokens`. If a card
    /// keeps everything in its lorebook, constant entries get the description's share.
    pub fn within(context_tokens: usize, persona_tokens: usize) -> Self {
        let tokens = context_tokens / SHARE;
        let free = (context_tokens / CONSTANT_SHARE).saturating_sub(persona_tokens);
        Self {
            tokens,
            constant_tokens: free.max(tokens),
        }
    }

    /// How many constant entries are included when not all of them fit.
    pub fn constant_entries_max(self) -> usize {
        (self.constant_tokens / CONSTANT_TOKENS_MIN).max(1)
    }
}

/// An entry's claim on the budget.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct TokenRequest {
    pub tokens: usize,
    /// The entry is always included, truncated if necessary.
    pub is_constant: bool,
    /// The lowest are dropped first.
    pub priority: f64,
}

/// Divides the budget: returns how many tokens of each entry are included, or `None` if it is left out. Constant
/// entries come first, and the longest are truncated if they don't fit. The others follow by importance and are
/// never truncated: one that doesn't fit is skipped in favour of those that do.
pub fn share(requests: &[TokenRequest], budget: LoreBudget) -> Vec<Option<usize>> {
    let mut shares = vec![None; requests.len()];
    let mut by_priority: Vec<usize> = (0..requests.len()).collect();
    // On equal priority the later entry wins, because it is closer to the conversation.
    by_priority.sort_by(|a, b| {
        let by_priority = requests[*b].priority.total_cmp(&requests[*a].priority);
        by_priority.then(b.cmp(a))
    });
    let (constant, others): (Vec<usize>, Vec<usize>) = by_priority
        .into_iter()
        .partition(|index| requests[*index].is_constant);

    let used = share_among_constant(requests, constant, budget, &mut shares);

    // The other entries get what is left, but always a minimum part of the budget.
    let mut keyed_tokens_left = budget
        .tokens
        .saturating_sub(used)
        .max(budget.tokens / KEYED_SHARE);
    for index in others {
        let tokens = requests[index].tokens;
        if tokens <= keyed_tokens_left {
            shares[index] = Some(tokens);
            keyed_tokens_left -= tokens;
        }
    }
    shares
}

/// Fills in the `shares` of the constant entries, whose indexes are given most important first. Returns how many tokens
/// they take together.
fn share_among_constant(
    requests: &[TokenRequest],
    mut constant: Vec<usize>,
    budget: LoreBudget,
    shares: &mut [Option<usize>],
) -> usize {
    let wanted_tokens: usize = constant.iter().map(|index| requests[*index].tokens).sum();
    if wanted_tokens > budget.constant_tokens {
        constant.truncate(budget.constant_entries_max());
    }

    // Shortest first, so that the unused part of their share goes to the others.
    constant.sort_by_key(|index| requests[*index].tokens);
    let mut tokens_left = budget.constant_tokens;
    let mut entries_left = constant.len();
    for index in constant {
        let tokens = requests[index].tokens.min(tokens_left / entries_left);
        shares[index] = Some(tokens);
        tokens_left -= tokens;
        entries_left -= 1;
    }
    budget.constant_tokens - tokens_left
}

#[cfg(test)]
mod tests {
    use super::*;

    fn request(tokens: usize, is_constant: bool, priority: f64) -> TokenRequest {
        TokenRequest {
            tokens,
            is_constant,
            priority,
        }
    }

    #[test]
    fn an_entry_that_does_not_fit_does_not_exclude_others() {
        let budget = LoreBudget {
            tokens: 100,
            constant_tokens: 100,
        };
        let requests = [
            request(90, false, 1.0),
            request(400, false, 9.0),
            request(30, false, 5.0),
            request(20, true, 0.0),
        ];
        assert_eq!(share(&requests, budget), [None, None, Some(30), Some(20)]);
    }

    #[test]
    fn constant_entries_are_truncated_rather_than_dropped() {
        let budget = LoreBudget {
            tokens: 200,
            constant_tokens: 200,
        };
        let requests = [
            request(20, true, 1.0),
            request(4_800, true, 1.0),
            request(9_000, true, 1.0),
            request(1, false, 100.0),
        ];
        assert_eq!(
            share(&requests, budget),
            [Some(20), Some(90), Some(90), Some(1)]
        );
        let many = vec![request(1_000, true, 1.0); 500];
        assert_eq!(share(&many, budget).iter().flatten().count(), 6);
    }
}
