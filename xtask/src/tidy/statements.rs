//! Statements that hide a condition, or pack several assignments together.
//!
//! Left out: tuples that span lines.
use super::Findings;
use super::source::Source;

pub(super) fn check(source: &Source, findings: &mut Findings) {
    for (number, line) in source.code_lines() {
        if line.contains(".filter(|_|") || line.contains(".filter(move |_|") {
            let what = "this filter ignores its argument: use an `if` or an early return";
            findings.add(&source.path, number, what);
        }
        if is_packed(line.trim()) {
            findings.add(&source.path, number, "a tuple packs several assignments: write one for each name");
        }
    }
}

/// Whether the line has the form `(a, b) = (x, y);`, with or without `let`.
fn is_packed(line: &str) -> bool {
    let assignment = line.strip_prefix("let ").unwrap_or(line);
    let Some((names, values)) = assignment.split_once(") = (") else { return false };
    let mut depth = 1;
    for (at, letter) in values.char_indices() {
        match letter {
            '(' => depth += 1,
            ')' if depth == 1 => return names.starts_with('(') && &values[at..] == ");",
            ')' => depth -= 1,
            _ => {}
        }
    }
    false
}

#[cfg(test)]
mod tests {
    use super::super::found;
    use super::*;

    #[test]
    fn hidden_conditions_and_packed_assignments_are_found_but_patterns_are_not() {
        for (line, expected) in [
            ("leader.filter(|_| is_up)", 1),
            ("let (a, b) = (f(1), 2);", 1),
            ("(self.a, self.b) = (1, 2);", 1),
            ("leader.filter(|id| is_up(id))", 0),
            ("let (sin, cos) = (a * b).sin_cos();", 0),
            ("let (Some(a), Some(b)) = (a, b) else { return };", 0),
        ] {
            assert_eq!(
                found(check, "web/src/a.rs", &format!("fn f() {{\n{line}\n}}")).len(),
                expected,
                "{line}"
            );
        }
    }
}
