//! Recognises the columns of a gradebook by their headings.
//!
//! The headings are those of Moodle's, Canvas's and Blackboard's exports. Left out: languages other than English,
//! Chinese, Portuguese, Spanish, French and German.

use super::super::name::fold;

/// What a column contains.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Role {
    /// The whole name. Next to a given name, it is the family name.
    Name,
    GivenName,
    FamilyName,
    /// The participant number in Moodle's grading worksheet: "Participant 42".
    Participant,
    /// A number, a user name or an email address.
    Id,
    /// The grade in Moodle's grading worksheet is in the column before this one.
    MaxGrade,
    /// The worksheet takes words, such as "passed", instead of points.
    Scale,
    /// Neither an identity nor a grade that can be imported.
    Other,
}

/// The known headings of each role, separated by `|`.
const HEADINGS: [(Role, &str); 8] = [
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
    (Role::Scale, "scale|escala|barème|skala"),
    (
        Role::Other,
        "institution|department|section|group|groups|root account|notes|status|grade can be changed|last access|\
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
pub(super) fn role(heading: &str) -> Option<Role> {
    let heading = fold(heading).split_whitespace().collect::<Vec<_>>().join(" ").replace('’', "'");
    let known = HEADINGS.iter().find(|(_, all)| all.split('|').any(|known| known == heading));
    known
        .map(|(role, _)| *role)
        .or(NOT_POINTS.iter().any(|part| heading.contains(part)).then_some(Role::Other))
}

/// The points in Blackboard's heading `Essay [Total Pts: 100 Score] |1234`.
pub(super) fn points(heading: &str) -> Option<f64> {
    let (inside, _) = heading.rsplit_once('[')?.1.split_once(']')?;
    inside.split_once([':', '：'])?.1.split_whitespace().find_map(number)
}

/// Parses a number with a decimal point or a decimal comma. `1,000` is ambiguous, so it is not a number.
pub(super) fn number(text: &str) -> Option<f64> {
    let (whole, decimals) = text.rsplit_once(['.', ',']).unwrap_or((text, "0"));
    let is_ambiguous = decimals.len() == 3 && !whole.contains(['.', ',']);
    let plain = format!("{}.{decimals}", whole.replace(['.', ','], ""));
    let is_digits = plain.bytes().all(|byte| byte.is_ascii_digit() || byte == b'.');
    plain.parse().ok().filter(|_| is_digits && !whole.is_empty() && !is_ambiguous)
}
