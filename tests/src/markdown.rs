//! The fenced code blocks of a Markdown file, each with the text that follows it.

/// A block of code.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CodeBox {
    /// Its first line in the file, from 1.
    pub line: usize,
    /// The info string after the fence, such as `sh`.
    pub info: String,
    /// The text between the fences.
    pub text: String,
    /// The text between this block and the next one.
    pub after: String,
}

/// All code blocks of a file, from top to bottom.
pub fn boxes(markdown: &str) -> Vec<CodeBox> {
    let mut boxes: Vec<CodeBox> = Vec::new();
    let mut lines = markdown.lines().enumerate();
    while let Some((at, line)) = lines.next() {
        if let Some(info) = line.strip_prefix("```") {
            let block = lines.by_ref().map(|(_, line)| line);
            let block: Vec<_> = block.take_while(|line| *line != "```").collect();
            boxes.push(CodeBox {
                line: at + 1,
                info: info.to_owned(),
                text: block.join("\n"),
                after: String::new(),
            });
        } else if let Some(last) = boxes.last_mut() {
            last.after.push_str(line);
            last.after.push('\n');
        }
    }
    boxes
}
