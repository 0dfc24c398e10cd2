//! The values of an Excel workbook's first sheet. A formula gives the result that was saved with it.

use super::{FileText, check_size, damaged, unpack};
use parlor_import::markup::{attribute, unescaped};
use quick_xml::Reader;
use quick_xml::events::{BytesStart, Event};
use std::io::Cursor;
use zip::ZipArchive;

const WORKBOOK: &str = "xl/workbook.xml";

/// Converts the first sheet of a workbook to CSV, with a note if there are more sheets.
pub(super) fn first_sheet(bytes: &[u8]) -> Result<FileText<'static>, String> {
    let mut archive = ZipArchive::new(Cursor::new(bytes)).map_err(damaged)?;

    let workbook = read_part(&mut archive, WORKBOOK)?;
    let mut sheets = Vec::new();
    for_each_element(&workbook, &["sheet"], |sheet, _| {
        sheets.extend(attribute(sheet, "name").zip(attribute(sheet, "r:id")));
        Ok(())
    })?;
    let (name, id) = sheets
        .first()
        .ok_or("this is a zip archive, but no .xlsx: unpack it, or save the table as CSV")?;

    let path = path_of_sheet(&read_part(&mut archive, "xl/_rels/workbook.xml.rels")?, id)?;
    let strings = shared_strings(&read_part(&mut archive, "xl/sharedStrings.xml")?)?;

    let note = format!(
        "only '{name}' is read, the first of {} sheets",
        sheets.len()
    );
    Ok(FileText {
        text: as_csv(&read_part(&mut archive, &path)?, &strings)?.into(),
        note: (sheets.len() > 1).then_some((note, "move another to the front if that is meant")),
    })
}

/// Looks up a sheet's `id` in the workbook's relationships, and returns the sheet's path in the archive. The path is
/// empty if the id is not listed.
fn path_of_sheet(relationships: &str, id: &String) -> Result<String, String> {
    let mut path = String::new();
    for_each_element(relationships, &["Relationship"], |link, _| {
        if attribute(link, "Id").as_ref() == Some(id) {
            let target = attribute(link, "Target").unwrap_or_default();
            path = format!("xl/{}", target.trim_start_matches("/xl/"));
        }
        Ok(())
    })?;
    Ok(path)
}

/// Parses the workbook's list of texts, to which cells refer by index.
fn shared_strings(xml: &str) -> Result<Vec<String>, String> {
    let mut strings = Vec::new();
    for_each_element(xml, &["si"], |_, text| {
        strings.push(text);
        Ok(())
    })?;
    Ok(strings)
}

/// The text of a file in the archive. A missing file is read as empty.
fn read_part(archive: &mut ZipArchive<Cursor<&[u8]>>, path: &str) -> Result<String, String> {
    match archive.by_name(path) {
        Ok(file) => String::from_utf8(unpack(file)?).map_err(damaged),
        Err(zip::result::ZipError::FileNotFound) => Ok(String::new()),
        Err(error) => Err(damaged(error)),
    }
}

/// Converts a sheet's XML to CSV in which every cell with a value is quoted. `strings` are the shared strings.
fn as_csv(sheet: &str, strings: &[String]) -> Result<String, String> {
    let mut csv = String::new();
    let mut column = 0;
    let mut width = 0;
    for_each_element(sheet, &["row", "c"], |cell, text| {
        if cell.local_name().as_ref() == "row" {
            // The row has ended. Empty cells are not in the file, so it is padded to the widest row so far.
            width = column.max(width);
            csv += &",".repeat(width - column);
            // Every cell ends in a comma, and the last one is removed.
            csv.truncate(csv.strip_suffix(',').unwrap_or(&csv).len());
            csv.push('\n');
            column = 0;
        } else {
            let text = match attribute(cell, "t").as_deref() {
                // A cell of this type holds an index into the shared strings.
                Some("s") => text
                    .parse()
                    .ok()
                    .and_then(|index: usize| strings.get(index))
                    .unwrap_or(&text),
                _ => &text,
            };
            let gap = column_of(cell).saturating_sub(column + 1);
            csv += &format!("{}\"{}\",", ",".repeat(gap), text.replace('"', "\"\""));
            column += gap + 1;
        }
        check_size(csv.len())
    })?;
    Ok(csv)
}

/// Returns a cell's column number (28 for `AB7`), or 0 if the cell has no reference.
fn column_of(cell: &BytesStart<'_>) -> usize {
    let reference = attribute(cell, "r").unwrap_or_default();
    reference
        .bytes()
        .take_while(u8::is_ascii_uppercase)
        .take(3)
        .fold(0, |column, letter| {
            column * 26 + usize::from(letter - b'A') + 1
        })
}

/// Calls `visit` at the end of each element with one of these names, passing the values and texts that it contains.
fn for_each_element(
    xml: &str,
    names: &[&str],
    mut visit: impl FnMut(&BytesStart<'_>, String) -> Result<(), String>,
) -> Result<(), String> {
    let mut reader = Reader::from_str(xml);
    reader.config_mut().expand_empty_elements = true;
    let mut open_elements = Vec::new();
    let mut text = String::new();
    let mut is_value = false;
    loop {
        match reader.read_event().map_err(damaged)? {
            // Skip the pronunciation hints of Japanese text.
            Event::Start(element) if element.local_name().as_ref() == "rPh" => {
                reader.read_to_end(element.name()).map_err(damaged)?;
            }
            Event::Start(element) if names.contains(&element.local_name().as_ref()) => {
                if open_elements.len() == names.len() {
                    return Err(damaged("its cells are nested"));
                }
                open_elements.push(element);
            }
            Event::Start(element) => is_value = matches!(element.local_name().as_ref(), "v" | "t"),
            Event::Text(words) if is_value => text += &words,
            Event::GeneralRef(name) if is_value => text += &unescaped(&format!("&{};", &*name)),
            Event::End(end) => {
                is_value = false;
                if let Some(element) = open_elements.pop_if(|element| element.name() == end.name())
                {
                    visit(&element, std::mem::take(&mut text))?;
                }
            }
            Event::Eof => return Ok(()),
            _ => {}
        }
    }
}
