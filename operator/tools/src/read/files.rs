//! The files of one import, and the code blocks within a file.

/// Names and texts that have not been read yet.
#[derive(Clone, Debug, Default)]
pub(super) struct Files(Vec<File>);

#[derive(Clone, Debug)]
struct File {
    name: String,
    text: String,
    /// Whether another file refers to this one, or it is a `.env` file.
    is_attachment: bool,
    is_read: bool,
}

impl File {
    fn is_at(&self, path: &str) -> bool {
        self.name.replace('\\', "/").ends_with(path.trim_start_matches(['.', '/']))
    }
}

/// The last component of a path.
pub(super) fn base_name(path: &str) -> &str {
    path.rsplit(['/', '\\']).next().unwrap_or(path)
}

impl Files {
    pub(super) fn new(texts: Vec<(String, String)>) -> Files {
        let has_volumes = texts.iter().any(|(_, text)| text.contains("volumes:"));
        let file = |(name, text): &(String, String)| {
            let base = base_name(name);
            let names_it = |(other, text): &(String, String)| other != name && text.contains(base);
            // A compose file can mount the directory of a properties file without naming it.
            let is_mountable = base.ends_with(".properties") && has_volumes;
            let is_attachment =
                base == ".env" || is_mountable || (base.contains('.') && texts.iter().any(names_it));
            File { name: name.clone(), text: text.clone(), is_attachment, is_read: false }
        };
        Files(texts.iter().map(file).collect())
    }

    /// Whether a file with this name was provided.
    pub(super) fn contains(&self, path: &str) -> bool {
        self.0.iter().any(|file| base_name(&file.name) == base_name(path))
    }

    /// Whether a file with this name and these directories was provided.
    pub(super) fn has_path(&self, path: &str) -> bool {
        self.0.iter().any(|file| file.is_at(path))
    }

    /// The next unread file.
    pub(super) fn next(&mut self, attachments: bool) -> Option<(String, String)> {
        let file = self.0.iter_mut().find(|file| !file.is_read && (attachments || !file.is_attachment))?;
        file.is_read = true;
        Some((file.name.clone(), file.text.clone()))
    }

    /// The text of the file that `path` refers to. If several files share the name, the directories must match too.
    pub(super) fn attachment(&mut self, path: &str) -> Option<String> {
        let base = base_name(path);
        let has_name = |file: &File| {
            file.is_attachment
                && base_name(&file.name).trim_start_matches('.') == base.trim_start_matches('.')
        };
        let is_unique = self.0.iter().filter(|file| has_name(file)).count() == 1;
        let is_meant = |file: &&mut File| has_name(file) && (is_unique || file.is_at(path));
        let file = self.0.iter_mut().find(is_meant)?;
        file.is_read = true;
        Some(file.text.clone())
    }
}

/// What a Markdown fence becomes in the text that [`without_blocks`] returns.
pub(super) const FENCE: &str = "```";

/// Passes each fenced block to `consume`, with the number of lines before it, and returns the text with the consumed blocks
/// blanked. The others stay in place, since a preceding heading or command may identify them.
pub(super) fn without_blocks(text: &str, mut consume: impl FnMut(usize, &str) -> bool) -> String {
    /// Later blocks stay in place, which bounds the padding.
    const MAX_BLOCKS: usize = 200;
    let mut lines: Vec<&str> = text.lines().collect();
    let is_fence = |line: &str, fence: &str| {
        (line.trim_start().starts_with(fence) || line.trim_end().ends_with(fence))
            && !is_enclosed(line, fence)
    };
    let fences: Vec<usize> =
        (0..lines.len()).filter(|at| is_fence(lines[*at], FENCE) || is_fence(lines[*at], "~~~")).collect();
    for at in &fences {
        // Users sometimes put the first or last line of a block on the same line as its fence.
        let content = lines[*at].trim_end().trim_matches(['`', '~']);
        lines[*at] =
            if content.contains([':', '=']) && !content.contains("title=") { content } else { FENCE };
    }
    for pair in fences.chunks(2).take(MAX_BLOCKS) {
        let end = pair.get(1).map_or(lines.len(), |last| last + 1);
        let block = &mut lines[pair[0]..end];
        let content: Vec<&str> = block.iter().map(|line| if *line == FENCE { "" } else { line }).collect();
        if consume(pair[0], &content.join("\n")) {
            block.fill("");
        }
    }
    lines.join("\n")
}

/// Whether the line opens and closes a fence around some text.
fn is_enclosed(line: &str, fence: &str) -> bool {
    let line = line.trim();
    line.starts_with(fence) && line.ends_with(fence) && line.contains(char::is_alphanumeric)
}
