//! Recognises the columns of a gradebook or a table of answers by their headings.
//!
//! The headings are those of Moodle's, Canvas's and Blackboard's exports. Left out: languages other than English,
//! Chinese, Portuguese, Spanish, French and German.

use crate::name::fold;

/// What a column contains.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    /// The whole name. Next to a given name, it is the family name.
    Name,
    GivenName,
    FamilyName,
    /// The participant number in Moodle's grading worksheet: "Participant 42".
    Participant,
    /// A number, a user name or an email address.
    Id,
    /// The group with which the student submits.
    Group,
    /// The grade for full points in Moodle's grading worksheet.
    MaxGrade,
    /// Whether Moodle lets the worksheet change this student's grade.
    Changeable,
    /// The worksheet takes words, such as "passed", instead of points.
    Scale,
    /// Neither an identity nor a grade that can be imported.
    Other,
}

/// The known headings of each role, separated by `|`.
const HEADINGS: [(Role, &str); 10] = [
    (
        Role::Name,
        "full name|name|student|student name|姓名|全名|学生|学生姓名|nome completo|aluno|estudante|nombre completo|\
         estudiante|nom complet|nom|étudiant|vollständiger name",
    ),
    (Role::GivenName, "first name|firstname|given name|名|名字|nome|nombre|prénom|vorname"),
    (
        Role::FamilyName,
        "last name|lastname|surname|family name|姓|姓氏|sobrenome|apelido|apellido(s)|apellidos|nom de famille|nachname",
    ),
    (Role::Participant, "identifier|标识符|识别码|identificador|identifiant"),
    (
        Role::Id,
        "id|id number|student id|student number|sis user id|sis login id|integration id|username|email|e-mail|\
         email address|学号|编号|用户名|邮箱|电子邮件|电子邮件地址|email地址|matrícula|número de identificação|\
         identificação de usuário|nome do usuário|endereço de email|endereço de e-mail|número de id|nombre de usuario|\
         dirección de correo|numéro d'identification|adresse de courriel|matrikelnummer|id-nummer|anmeldename|\
         benutzername|e-mail-adresse",
    ),
    (
        Role::MaxGrade,
        "maximum grade|最高成绩|最高得分|最高分|满分|nota máxima|calificación máxima|note maximale|bestwertung",
    ),
    (
        Role::Changeable,
        "grade can be changed|nota pode ser alterada|la calificación puede cambiarse|la note peut être modifiée|\
         bewertung kann geändert werden",
    ),
    (Role::Group, "group|groups|team|小组|分组|组别|组|grupo|grupos|groupe|groupes|gruppe|gruppen"),
    (Role::Scale, "scale|escala|barème|skala"),
    (
        Role::Other,
        "institution|department|section|root account|notes|status|last access|\
         availability|child course id|last downloaded from this course|suspended|机构|院系|系别|班级|instituição|\
         departamento|abteilung",
    ),
];

/// Parts of the headings of totals, feedback, and grades that are not points.
const NOT_POINTS: [&str; 12] = [
    "course total",
    "category total",
    "课程总分",
    "total do curso",
    "kurs gesamt",
    "pts: up to",
    "(feedback)",
    "(percentage)",
    "(letter)",
    "letter]",
    "text]",
    "incomplete]",
];

/// The role of the column with this heading; `None` if it may hold a grade.
pub(crate) fn role(heading: &str) -> Option<Role> {
    let heading = normalize(heading);
    let known = HEADINGS.iter().find(|(_, all)| all.split('|').any(|known| known == heading));
    known
        .map(|(role, _)| *role)
        .or(NOT_POINTS.iter().any(|part| heading.contains(part)).then_some(Role::Other))
}

/// A student's name, from the first non-empty cell with each role; empty if there is none.
pub(crate) fn full_name<'a>(cell: impl Fn(Role) -> Option<&'a str>) -> String {
    let parts = match (cell(Role::GivenName), cell(Role::FamilyName), cell(Role::Name)) {
        (Some(given), Some(family), _) => [Some(given), Some(family)],
        (given, family, name) => [given, name.or(family)],
    };
    parts.into_iter().flatten().collect::<Vec<_>>().join(" ")
}

/// The text [folded](fold), with single spaces and plain apostrophes.
pub(crate) fn normalize(heading: &str) -> String {
    fold(heading).split_whitespace().collect::<Vec<_>>().join(" ").replace('’', "'")
}

/// Whether this is the heading of the grade in Moodle's worksheet.
pub(crate) fn is_grade(heading: &str) -> bool {
    ["grade", "成绩", "nota", "calificación", "note", "bewertung"].contains(&&*normalize(heading))
}

/// Whether this heading is for a grade, but names no particular assignment.
pub(crate) fn is_generic(heading: &str) -> bool {
    let words = "grade|points|score|mark|marks|homework|成绩|分数|得分|作业|nota|pontos|calificación|puntos|bewertung|punkte";
    let name = match heading.rsplit_once('[') {
        Some((name, _)) if blackboard_points(heading).is_some() => normalize(name),
        _ => normalize(heading),
    };
    words.split('|').any(|word| word == name)
}

/// Whether only Blackboard writes this heading.
pub(crate) fn is_blackboards(heading: &str) -> bool {
    blackboard_points(heading).is_some()
        || ["availability", "child course id"].contains(&&*normalize(heading))
}

/// Whether this text could be the id of a column.
pub(crate) fn is_id(text: &str) -> bool {
    !text.trim().is_empty() && text.trim().bytes().all(|byte| byte.is_ascii_digit())
}

/// The points, and the way that they are displayed, in Blackboard's heading `Essay [Total Pts: 100 Score] |1234`.
pub(crate) fn blackboard_points(heading: &str) -> Option<(&str, &str)> {
    let (inside, after) = heading.rsplit_once('[')?.1.split_once(']')?;
    let (label, value) = inside.split_once([':', '：'])?;
    let digits = value.trim_end_matches(|sign: char| !sign.is_ascii_digit());
    let is_blackboard = normalize(label) == "total pts" || after.trim().strip_prefix('|').is_some_and(is_id);
    is_blackboard.then(|| (digits.trim(), value[digits.len()..].trim()))
}
