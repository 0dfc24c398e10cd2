//! Parses the tools and the response format of a request. The two APIs differ only in that the
//! older one wraps each item in an object named after its type.

use super::invalid;
use crate::problem::{Problem, excerpt};
use parlor_model::generation::client::{
    NamedSchema, OfferedTool, ReplyForm, ToolChoice, WantedJson,
};
use serde::Deserialize;
use serde_json::Value;
use std::collections::HashSet;

/// The names of the fields that differ between the two APIs, for error messages.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct FormFields {
    pub(super) messages: &'static str,
    pub(super) format: &'static str,
}

/// The fields as the client sends them.
pub(super) struct SentForm<'a> {
    pub(super) tools: &'a [Value],
    pub(super) tool_choice: Option<&'a Value>,
    pub(super) parallel_calls: Option<bool>,
    pub(super) format: Option<&'a Value>,
}

impl SentForm<'_> {
    /// Parses the tools, the choice among them, and the format. `fields` has this API's names for them, for errors.
    pub(super) fn read(&self, fields: FormFields) -> Result<ReplyForm, Problem> {
        let mut tools = self
            .tools
            .iter()
            .enumerate()
            .map(|(n, sent)| parse_tool(sent).map_err(|e| invalid(&format!("tools[{n}]"), e)))
            .collect::<Result<Vec<_>, _>>()?;
        let tool_choice = self
            .tool_choice
            .map(|sent| parse_tool_choice(sent, &mut tools))
            .transpose()
            .map_err(|e| invalid("tool_choice", e))?;
        let json = match self.format {
            Some(format) => parse_format(format),
            None => Ok(None),
        };
        let has_tools = !tools.is_empty();
        Ok(ReplyForm {
            tools,
            // Providers refuse these two without tools.
            tool_choice: tool_choice.filter(|_| has_tools),
            parallel_calls: self.parallel_calls.filter(|_| has_tools),
            json: json.map_err(|e| invalid(fields.format, e))?,
        })
    }
}

/// The type of `sent`, and the object with its fields.
fn type_and_fields(sent: &Value) -> (&str, &Value) {
    let kind = sent["type"].as_str().unwrap_or_default();
    (kind, sent.get(kind).unwrap_or(sent))
}

fn parse_tool(sent: &Value) -> Result<OfferedTool, String> {
    let ("function", fields) = type_and_fields(sent) else {
        return Err(
            "only tools of the type 'function' are passed on: leave this one out".to_owned(),
        );
    };
    let tool =
        OfferedTool::deserialize(fields).map_err(|e| format!("this tool can't be read: {e}"))?;
    if tool
        .parameters
        .as_ref()
        .is_some_and(|schema| !schema.is_object())
    {
        return Err("a tool's 'parameters' must be a JSON Schema of an object".to_owned());
    }
    Ok(tool)
}

/// Reads a choice. If it allows only some tools, the others are removed from `tools`.
fn parse_tool_choice(sent: &Value, tools: &mut Vec<OfferedTool>) -> Result<ToolChoice, String> {
    let (kind, fields) = type_and_fields(sent);
    match (sent.as_str(), kind) {
        (Some("auto"), _) => Ok(ToolChoice::Auto),
        (Some("none"), _) => Ok(ToolChoice::Never),
        (Some("required"), _) if tools.is_empty() => {
            Err("a call is required, but there is no tool: send 'tools'".to_owned())
        }
        (Some("required"), _) => Ok(ToolChoice::Any),
        (_, "function") => {
            let name = fields["name"].as_str().unwrap_or_default();
            if !tools.iter().any(|tool| tool.name == name) {
                return Err(format!(
                    "there is no tool '{}': name one of 'tools'",
                    excerpt(name)
                ));
            }
            Ok(ToolChoice::Named(name.to_owned()))
        }
        (_, "allowed_tools") => {
            let allowed: HashSet<_> = fields["tools"]
                .as_array()
                .into_iter()
                .flatten()
                .map(|tool| {
                    let (_, tool_fields) = type_and_fields(tool);
                    tool_fields["name"].as_str()
                })
                .collect();
            tools.retain(|tool| allowed.contains(&Some(tool.name.as_str())));
            parse_tool_choice(&fields["mode"], tools)
        }
        _ => Err(
            "'tool_choice' must be \"auto\", \"none\", \"required\", or name a function".to_owned(),
        ),
    }
}

/// Parses a response format. Returns `None` for plain text.
fn parse_format(sent: &Value) -> Result<Option<WantedJson>, String> {
    match type_and_fields(sent) {
        ("text", _) => Ok(None),
        ("json_object", _) => Ok(Some(WantedJson::Object)),
        ("json_schema", fields) => match NamedSchema::deserialize(fields) {
            Ok(named) if named.schema.is_object() => Ok(Some(WantedJson::Schema(named))),
            _ => Err("a format of the type 'json_schema' needs a 'name' and a 'schema'".to_owned()),
        },
        _ => Err("the 'type' of a format must be text, json_object or json_schema".to_owned()),
    }
}
