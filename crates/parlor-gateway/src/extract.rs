//! Extractors that reject with a [`Problem`], and that refuse unknown fields.

use crate::bodies::read_body;
use crate::limits::RequestLimits;
use crate::problem::{Problem, excerpt};
use axum::extract::rejection::{PathRejection, QueryRejection};
use axum::extract::{FromRef, FromRequest, FromRequestParts, Request};
use axum::http::header::AsHeaderName;
use axum::http::request::Parts;
use axum::http::{HeaderMap, StatusCode, header};
use parlor_model::files::json_extent::JsonExtent;
use parlor_model::text::shorten;
use serde::de::{self, DeserializeOwned, Deserializer, Visitor};
use serde_json::Value;
use std::str::FromStr;

/// A body that is a JSON object, or empty, which reads as `{}`.
pub(crate) struct JsonBody<T>(pub(crate) T);

impl<T: DeserializeOwned, S: Send + Sync> FromRequest<S> for JsonBody<T>
where
    RequestLimits: FromRef<S>,
{
    type Rejection = Problem;

    async fn from_request(request: Request, state: &S) -> Result<Self, Self::Rejection> {
        let bytes_max = RequestLimits::from_ref(state).body_bytes_max;
        read_json(request, bytes_max).await.map(Self)
    }
}

/// Reads a body as [`JsonBody`] does, for a route that has a size limit of its own.
pub(crate) async fn read_json<T: DeserializeOwned>(
    request: Request,
    bytes_max: usize,
) -> Result<T, Problem> {
    let is_json = is_json(&media_type(request.headers()));
    let bytes = read_body(request, bytes_max).await?;
    parse_object(json_of_body(&bytes, is_json)?)
}

/// Parses a body whose content type `is_json`. An empty one of any type reads as `{}`.
pub(crate) fn json_of_body(bytes: &[u8], is_json: bool) -> Result<Value, Problem> {
    if bytes.iter().all(u8::is_ascii_whitespace) {
        return Ok(Value::Object(serde_json::Map::new()));
    }
    if !is_json {
        return Err(Problem::new(
            StatusCode::UNSUPPORTED_MEDIA_TYPE,
            "not_json",
            "the body must be JSON: send it with 'content-type: application/json'",
        ));
    }
    parse_json(bytes)
}

/// The media type of a request's body, in lower case and without parameters; empty if there is none.
pub(crate) fn media_type(headers: &HeaderMap) -> String {
    let value = header_text(headers, header::CONTENT_TYPE).unwrap_or_default();
    let essence = value.split(';').next().unwrap_or_default();
    essence.trim().to_ascii_lowercase()
}

pub(crate) fn is_json(media_type: &str) -> bool {
    media_type == "application/json"
        || (media_type.starts_with("application/") && media_type.ends_with("+json"))
}

/// A header's first value, if it is visible ASCII.
pub(crate) fn header_text(headers: &HeaderMap, name: impl AsHeaderName) -> Option<&str> {
    headers.get(name)?.to_str().ok()
}

pub(crate) fn parse_json(bytes: &[u8]) -> Result<Value, Problem> {
    JsonExtent::for_text_size(bytes.len())
        .check(bytes)
        .map_err(|excess| {
            let detail =
                format!("the body can't be read, because {excess}: send less in one request");
            Problem::malformed("invalid_json", detail)
        })?;
    serde_json::from_slice(bytes)
        .map_err(|e| Problem::malformed("invalid_json", format!("the body is not JSON: {e}")))
}

pub(crate) fn parse_object<T: DeserializeOwned>(value: Value) -> Result<T, Problem> {
    let known_fields = field_names::<T>();
    let Value::Object(object) = &value else {
        let fields = known_fields.join(", ");
        let detail = format!("the body must be a JSON object with the fields {fields}");
        return Err(Problem::malformed("wrong_type", detail));
    };
    for name in object.keys() {
        check_field_name(name, known_fields)?;
    }
    serde_path_to_error::deserialize(value).map_err(|e| {
        Problem::malformed("wrong_type", describe_mismatch(&e)).with("field", e.path().to_string())
    })
}

/// Says which field has the wrong type. The parser's message quotes the whole value, so it is shortened.
pub(crate) fn describe_mismatch(error: &serde_path_to_error::Error<serde_json::Error>) -> String {
    const CHARS_MAX: usize = 1_000;
    format!(
        "field '{}': {}",
        error.path(),
        shorten(&error.inner().to_string(), CHARS_MAX)
    )
}

/// The fields of the query.
pub(crate) struct Query<T>(pub(crate) T);

impl<T: DeserializeOwned, S: Send + Sync> FromRequestParts<S> for Query<T> {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, Self::Rejection> {
        let pairs = axum::extract::Query::<Vec<(String, String)>>::try_from_uri(&parts.uri)
            .map_err(|error| invalid_query(&error))?;
        let known_fields = field_names::<T>();
        for (name, _) in &pairs.0 {
            check_field_name(name, known_fields)?;
        }
        let query = axum::extract::Query::<T>::try_from_uri(&parts.uri)
            .map_err(|error| invalid_query(&error))?;
        Ok(Self(query.0))
    }
}

fn invalid_query(error: &QueryRejection) -> Problem {
    let text = error.body_text();
    let reason = text
        .strip_prefix("Failed to deserialize query string: ")
        .unwrap_or(&text);
    let detail = format!("the query can't be read: {reason}");
    Problem::malformed("invalid_query", detail)
}

/// The parameters of the path, as they are.
pub(crate) struct Path<T>(pub(crate) T);

impl<T: DeserializeOwned + Send, S: Send + Sync> FromRequestParts<S> for Path<T> {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Self::Rejection> {
        axum::extract::Path::from_request_parts(parts, state)
            .await
            .map(|path| Self(path.0))
            .map_err(|e: PathRejection| Problem::malformed("invalid_path", e.body_text()))
    }
}

/// An id from a path.
pub(crate) struct Id<T>(pub(crate) T);

impl<T: FromStr + Send, S: Send + Sync> FromRequestParts<S> for Id<T> {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Self::Rejection> {
        let Path(text) = Path::<String>::from_request_parts(parts, state).await?;
        parse_id(&text).map(Self)
    }
}

pub(crate) fn parse_id<T: FromStr>(text: &str) -> Result<T, Problem> {
    text.parse().map_err(|_| {
        let detail = format!("'{}' is not an id: expected a UUID", excerpt(text));
        Problem::malformed("invalid_id", detail)
    })
}

/// Refuses an unknown field name, and suggests a known one that is at most three edits away.
fn check_field_name(name: &str, known_fields: &[&'static str]) -> Result<(), Problem> {
    if known_fields.contains(&name) {
        return Ok(());
    }

    let shown = excerpt(name);
    let nearest = known_fields
        .iter()
        .map(|field| (strsim::damerau_levenshtein(&shown, field), *field))
        .min()
        .filter(|(distance, _)| *distance <= 3);

    let fields = known_fields.join(", ");
    let problem = match nearest {
        Some((_, nearest)) => {
            let detail = format!(
                "there is no field '{shown}': did you mean '{nearest}'? The fields are {fields}"
            );
            Problem::malformed("unknown_field", detail).with("didYouMean", nearest)
        }
        None => {
            let detail = format!("there is no field '{shown}': the fields are {fields}");
            Problem::malformed("unknown_field", detail)
        }
    };
    Err(problem.with("field", shown))
}

/// The names and aliases of the fields of `T`, a struct that derives `Deserialize` and flattens nothing.
fn field_names<T: DeserializeOwned>() -> &'static [&'static str] {
    let mut probe = FieldProbe(&[]);
    // This always fails, after the probe has seen the names.
    let _ = T::deserialize(&mut probe);
    probe.0
}

/// A deserializer that has no data, and only notes which fields it is asked for.
struct FieldProbe(&'static [&'static str]);

impl<'de> Deserializer<'de> for &mut FieldProbe {
    type Error = de::value::Error;

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Self::Error> {
        self.0 = fields;
        self.deserialize_any(visitor)
    }

    fn deserialize_any<V: Visitor<'de>>(self, _: V) -> Result<V::Value, Self::Error> {
        Err(de::Error::custom(""))
    }

    serde::forward_to_deserialize_any! {
        bool i8 i16 i32 i64 u8 u16 u32 u64 f32 f64 char str string bytes byte_buf option unit
        unit_struct newtype_struct seq tuple tuple_struct map enum identifier ignored_any
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_fields_of_a_struct_are_known_by_their_names_and_aliases() {
        #[derive(serde::Deserialize)]
        struct Page {
            #[serde(rename = "cursor", alias = "after")]
            _cursor: Option<String>,
            #[serde(rename = "limit")]
            _limit: u32,
        }
        let mut names = field_names::<Page>().to_vec();
        names.sort_unstable();
        assert_eq!(names, ["after", "cursor", "limit"]);
    }
}
