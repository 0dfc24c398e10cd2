//! Classifies providers' errors. The status alone is misleading: a spent budget is reported as 400, 402, 403 or 429,
//! and a prompt that is too long as 400, 403, 413, 422, 429 or 500. So error codes and known phrases take precedence.

use std::sync::LazyLock;

use regex::Regex;

use super::provider_error::ProviderError;
use crate::keys::WORKSPACE_HEADER;
use crate::model::ModelFault;
use crate::prompt_size::StatedSize;

/// The subject of an explanation is among this many of its first words.
const SUBJECT_WORDS_MAX: usize = 3;

/// How a kind of failure is recognised.
struct Signs {
    kind: ModelFault,
    codes: &'static [&'static str],
    /// In lower case.
    phrases: &'static [&'static str],
}

/// The first matching entry wins.
const SIGNS: [Signs; 8] = [
    Signs {
        kind: ModelFault::BudgetSpent,
        codes: &[
            "insufficient_quota",
            "billing_error",
            "BILLING_DISABLED",
            "billing_hard_limit_reached",
            "billing_not_active",
            "blocked_api_access",
            "credit_balance_exhausted",
            "enforced_spend_limit_reached",
            "api_key_spend_limit_exceeded",
            "organization_spend_limit_exceeded",
            "organization_usage_limit_exceeded",
            "project_spend_limit_exceeded",
            "payment_required",
            "token_limit_exceeded",
        ],
        phrases: &[
            "billing to be enabled",
            "billing is disabled",
            "credit balance",
            "credit limit",
            "api usage limits",
            "spend limit",
            "spending limit",
            "spending cap",
            "key limit exceeded",
            "insufficient balance",
            "insufficient credits",
            "insufficient funds",
            "all available credits",
            "have any credits",
            "credits are depleted",
        ],
    },
    Signs {
        kind: ModelFault::Refused,
        codes: &[
            "content_filter",
            "content_policy_violation",
            "ResponsibleAIPolicyViolation",
            "data_inspection_failed",
            "moderation_blocked",
            "refusal",
        ],
        phrases: &[
            "was flagged",
            "requires moderation",
            "request blocked",
            "content management policy",
            "content filtering policy",
            "content exists risk",
            "violates usage guidelines",
        ],
    },
    Signs {
        kind: ModelFault::TooLong,
        codes: &[
            "context_length_exceeded",
            "exceed_context_size_error",
            "request_too_large",
            "payload_too_large",
            "tokens_limit_reached",
        ],
        phrases: &[
            "context length",
            "context size",
            "context window",
            "context limit",
            "maximum prompt length",
            "maximum model length",
            "maximum allowed input length",
            "maximum number of tokens",
            "prompt is too long",
            "prompt too long",
            "input is too long",
            "too large to process",
            "reduce the length",
            "model token limit",
            "prompt token count",
            "`inputs` tokens",
            "`inputs` must have less than",
            "too many tokens",
            TOO_LARGE,
        ],
    },
    Signs {
        kind: ModelFault::BadKey,
        codes: &[
            "API_KEY_INVALID",
            "invalid_api_key",
            "authentication",
            "authentication_error",
            "permission_denied",
            "permission_error",
            "UNAUTHENTICATED",
            "PERMISSION_DENIED",
        ],
        phrases: &[
            "api key not valid",
            "api key expired",
            "incorrect api key",
            "invalid api key",
        ],
    },
    Signs {
        kind: ModelFault::UnknownModel,
        codes: &[
            "model_not_found",
            "model_decommissioned",
            "model_not_available",
            "invalid_model",
            "DeploymentNotFound",
            "NOT_FOUND",
            "not_found_error",
        ],
        phrases: &[
            "not a valid model",
            "model not exist",
            "model not found",
            "no models loaded",
        ],
    },
    Signs {
        kind: ModelFault::RateLimited,
        codes: &[
            "rate_limit_error",
            "rate_limit_exceeded",
            "RESOURCE_EXHAUSTED",
        ],
        phrases: &[],
    },
    Signs {
        kind: ModelFault::ServerError,
        codes: &[
            "overloaded_error",
            "api_error",
            "server_error",
            "UNAVAILABLE",
            "INTERNAL",
        ],
        phrases: &[],
    },
    Signs {
        kind: ModelFault::BadRequest,
        codes: &["invalid_request_error", "INVALID_ARGUMENT"],
        // LM Studio answers a wrong path with 200.
        phrases: &["unexpected endpoint"],
    },
];

/// The error for a single request that exceeds the tokens-per-minute limit. Waiting doesn't help, although OpenAI sends
/// it as 429.
const TOO_LARGE: &str = "request too large";
/// OpenRouter sends this code with a 402 while requests in flight have reserved the credit.
const CREDIT_IN_FLIGHT: &str = "openrouter_in_flight_budget";

const OUT_OF_MEMORY: [&str; 8] = [
    "requires more system memory",
    "out of memory",
    "failed to allocate",
    "unable to allocate",
    "cannot be allocated",
    "too large for system",
    "resource limitations",
    "signal: killed",
];

static NO_SYSTEM_ROLE: LazyLock<Regex> = LazyLock::new(|| {
    pattern(
        r#"(?x) (system|developer) ['"`]? \ (role|message|prompt|instruction)s? \ (is\ |are\ )?
            (not\ (supported|allowed|enabled) | unsupported)
        | (not\ support|n't\ support|unsupported\ role:?) \ (a\ |the\ )? ['"`]? system
        | only\ user\ and\ assistant\ roles | roles\ must\ alternate"#,
    )
});

/// In a refusal, a number below this is not taken for the context size.
const CONTEXT_TOKENS_LEAST: u32 = 512;

/// Patterns that find the context size in a refusal. The first match wins.
static CONTEXT: LazyLock<[Regex; 3]> = LazyLock::new(|| {
    let named = r"(?x) (?: context\ (?:length|size|window) | maximum\ (?:prompt|model|allowed\ input)\ length
        | tokens\ allowed | limit | n_ctx | max\ size | must\ be\ <= | must\ have\ less\ than )
        (?: \ is | \ of | \ only | [\ :(=`] )+ ([0-9]{3,})";
    [r"\+ [0-9]+ > ([0-9]{3,})", r"([0-9]{3,}) maximum", named].map(pattern)
});

fn pattern(text: &str) -> Regex {
    Regex::new(text).expect("the pattern is valid")
}

impl ProviderError {
    /// The kind of failure that the error's own codes or words show.
    fn named_kind(&self) -> Option<ModelFault> {
        let text = self.text.to_lowercase();
        SIGNS
            .iter()
            .find(|signs| {
                signs.codes.iter().any(|code| self.has_code(code))
                    || signs.phrases.iter().any(|phrase| text.contains(phrase))
            })
            .map(|signs| signs.kind)
    }

    fn has_code(&self, code: &str) -> bool {
        self.codes.iter().any(|word| word == code)
    }

    /// The kind of failure of a request to `model`. The statuses 403 and 404 usually blame the key and the model, but not
    /// if the provider explains them in words that mention neither.
    pub(super) fn kind_for(&self, model: &str) -> ModelFault {
        let kind = self.kind(self.status);
        let text = self.text.to_lowercase();
        // "The model does not exist" is about the model, but a mention further on may be about anything.
        let mut subject = text.split_whitespace().take(SUBJECT_WORDS_MAX);
        let is_mentioned = match (self.status, kind) {
            (Some(403), ModelFault::BadKey) => text.contains("key"),
            (Some(404), ModelFault::UnknownModel) => {
                text.contains(&model.to_lowercase()) || subject.any(|word| word == "model")
            }
            _ => return kind,
        };
        let is_about_something_else = self.explains_itself()
            && !self.is_about_workspace()
            && self.named_kind() != Some(kind)
            && !is_mentioned;
        if is_about_something_else {
            ModelFault::BadRequest
        } else {
            kind
        }
    }

    /// The kind of failure. `status` is the response's, or the one that the error names if it came with a 200.
    fn kind(&self, status: Option<u16>) -> ModelFault {
        use ModelFault as F;
        let text = self.text.to_lowercase();
        let matched = self.named_kind();

        match (status, matched) {
            _ if self.is_about_workspace() => F::BadKey,
            (None | Some(429), _) if self.daily_quota_zone.is_some() => F::BudgetSpent,
            (None, matched) => matched.unwrap_or(F::ServerError),
            (Some(300..=399), _) => F::BadRequest,
            (Some(401), _) => F::BadKey,
            (Some(402), _) if self.has_code(CREDIT_IN_FLIGHT) => F::RateLimited,
            (Some(402), _) => F::BudgetSpent,
            (Some(413), _) => F::TooLong,
            (Some(429), Some(F::TooLong)) if !text.contains(TOO_LARGE) => F::RateLimited,
            (_, Some(kind @ (F::BudgetSpent | F::Refused | F::TooLong))) => kind,
            (Some(403), Some(F::UnknownModel)) | (Some(404), _) => F::UnknownModel,
            (Some(403), _) => F::BadKey,
            (Some(408), _) => F::Timeout,
            // Groq sends 498 when its flex tier is full.
            (Some(429 | 498), _) => F::RateLimited,
            (Some(409 | 424 | 499..), _) => F::ServerError,
            (Some(_), matched) => matched.unwrap_or(F::BadRequest),
        }
    }

    /// True if Anthropic wants the key's workspace to be named, or doesn't accept the one that was.
    pub(super) fn is_about_workspace(&self) -> bool {
        let text = self.text.to_lowercase();
        let is_not_found = self.has_code("not_found_error");
        text.contains(WORKSPACE_HEADER) || (is_not_found && text.starts_with("workspace "))
    }

    pub(super) fn is_out_of_memory(&self) -> bool {
        let text = self.text.to_lowercase();
        OUT_OF_MEMORY.iter().any(|phrase| text.contains(phrase))
    }

    /// True if the reply has used up its tokens. OpenAI may then answer 400 instead of ending the reply with the reason
    /// `length`.
    pub(super) fn has_run_out(&self) -> bool {
        self.text.contains("output limit was reached")
    }

    /// True if the message mentions the effort or the schema. Local servers answer 500 if a chat template rejects an
    /// effort, or if they can't make a grammar of a schema.
    pub(super) fn blames_effort_or_schema(&self) -> bool {
        let text = self.text.to_lowercase().replace('_', " ");
        text.contains("reasoning effort") || text.contains("json schema")
    }

    pub(super) fn refuses_tools_with_reasoning(&self) -> bool {
        ["tools", "reasoning_effort"]
            .iter()
            .all(|word| self.text.contains(word))
    }

    /// True if the model takes no system text. That includes a complaint that the roles don't alternate: Parlor's turns
    /// always do, so the chat template has stumbled over the system text.
    pub(super) fn refuses_system_role(&self) -> bool {
        NO_SYSTEM_ROLE.is_match(&self.text.to_lowercase())
    }

    /// Extracts the sizes from an error about a prompt that is too long, if it states any.
    pub(super) fn stated_size(&self) -> Option<StatedSize> {
        let text = without_separators(&self.text.to_lowercase());
        let context = self
            .context
            .or_else(|| {
                CONTEXT
                    .iter()
                    .find_map(|pattern| pattern.captures(&text)?[1].parse().ok())
            })
            .filter(|tokens| *tokens >= CONTEXT_TOKENS_LEAST)?;

        let numbers = text
            .split(|c: char| !c.is_alphanumeric() && !matches!(c, '-' | '_'))
            .filter_map(|word| word.parse::<u32>().ok());
        Some(StatedSize {
            context,
            // The request's size is the smallest number in the message that exceeds the context.
            requested: numbers.filter(|number| *number > context).min(),
        })
    }
}

/// Removes thousands separators: `131,072` becomes `131072`.
fn without_separators(text: &str) -> String {
    static THOUSANDS: LazyLock<Regex> = LazyLock::new(|| pattern(",([0-9]{3})"));
    THOUSANDS.replace_all(text, "$1").into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Status, kind, the context and the requested size if they are named, and the body.
    const ERRORS: &str = include_str!("errors.txt");

    #[test]
    fn recorded_errors_are_classified_correctly() {
        for line in ERRORS.lines().filter(|line| !line.starts_with('#')) {
            let parts: Vec<_> = line.splitn(3, " | ").collect();
            let error = ProviderError::parse(parts[2]);
            let status = parts[0].parse().ok().filter(|status| *status != 200);
            let mut read = error.kind(status.or(error.status)).as_str().to_owned();
            if let Some(stated) = error.stated_size().filter(|_| read == "too_long") {
                read.push_str(&format!(" {}", stated.context));
                read.extend(stated.requested.map(|tokens| format!(" {tokens}")));
            }
            read.extend(error.refuses_system_role().then_some(" system"));
            read.extend(error.is_out_of_memory().then_some(" memory"));
            assert_eq!(read, parts[1], "{line}");
        }
    }
}
