//! Finds out when a daily quota returns.

use super::provider_error::ProviderError;
use chrono::{DateTime, NaiveTime, TimeDelta, Utc};
use chrono_tz::Tz;

impl ProviderError {
    /// When the daily quota that this error names returns. `None` if it names none, or one that waiting doesn't bring back.
    pub(super) fn quota_returns_at(&self, now: DateTime<Utc>) -> Option<DateTime<Utc>> {
        // This is how Google says that a model has no free quota at all.
        if self.text.contains("limit: 0,") {
            return None;
        }

        match self.daily_quota_zone {
            // Google also asks for a delay of a few seconds, after which the quota is still spent.
            Some(zone) => next_midnight(zone, now),
            // Groq and OpenAI refill such a quota gradually, and say how long that takes.
            None if self.text.contains(" per day") => {
                now.checked_add_signed(TimeDelta::from_std(self.retry_delay?).ok()?)
            }
            None => None,
        }
    }
}

fn next_midnight(zone: Tz, now: DateTime<Utc>) -> Option<DateTime<Utc>> {
    let tomorrow = now.with_timezone(&zone).date_naive().succ_opt()?;
    let midnight = tomorrow.and_time(NaiveTime::MIN).and_local_timezone(zone);
    Some(midnight.earliest()?.to_utc())
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_daily_quota_returns_when_its_provider_begins_a_new_day() {
        let google = |message| {
            json!({"error": {"message": message, "details": [
                {"violations": [{"quotaId": "GenerateRequestsPerDayPerProjectPerModel-FreeTier"}]},
                {"retryDelay": "17s"},
            ]}})
        };
        let spent = google("Quota exceeded for metric: requests, limit: 20, model: gemini");
        let absent = google("Quota exceeded for metric: requests, limit: 0, model: gemini");
        let free = json!({"error": {"message": "Rate limit exceeded: free-models-per-day."}});
        let refilled = json!({"message": "Limit on tokens per day (TPD)", "retryDelay": "600s"});
        let minutely = json!({"message": "Limit on tokens per min (TPM)", "retryDelay": "6s"});

        for (body, now, expected) in [
            (&spent, "2027-01-04T07:59:00Z", Some("2027-01-04T08:00:00Z")),
            (&spent, "2027-03-14T09:00:00Z", Some("2027-03-15T07:00:00Z")),
            (&absent, "2027-01-04T12:00:00Z", None),
            (&free, "2027-01-04T12:00:00Z", Some("2027-01-05T00:00:00Z")),
            (
                &refilled,
                "2027-01-04T12:00:00Z",
                Some("2027-01-04T12:10:00Z"),
            ),
            (&minutely, "2027-01-04T12:00:00Z", None),
        ] {
            assert_eq!(
                ProviderError::of(body).quota_returns_at(now.parse().unwrap()),
                expected.map(|at| at.parse().unwrap()),
                "{body} at {now}"
            );
        }
    }
}
