//! The supported languages, one row each, with the language tag and native name.
//!
//! A UI language needs only one file of translated strings. Lessons, challenges, claims and the glossary exist only in
//! the `written` languages; other languages fall back to English.

macro_rules! languages {
    (
        written { $($(#[$doc:meta])* $name:ident $tag:literal $own:literal;)+ }
        page { $($(#[$page_doc:meta])* $page_name:ident $page_tag:literal $page_own:literal;)* }
    ) => {
        /// A supported language. English is the fallback.
        #[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
        pub enum Lang {
            $($(#[$doc])* $name,)+
            $($(#[$page_doc])* $page_name,)*
        }

        impl Lang {
            /// All languages.
            pub const ALL: [Lang; [$($tag,)+ $($page_tag,)*].len()] =
                [$(Lang::$name,)+ $(Lang::$page_name,)*];

            /// The languages that lessons are written in. They come first in `ALL`.
            pub const WRITTEN: [Lang; [$($tag),+].len()] = [$(Lang::$name),+];

            /// The tag used in HTML and in file names: `en`, `zh`.
            pub const fn tag(self) -> &'static str {
                match self {
                    $(Lang::$name => $tag,)+
                    $(Lang::$page_name => $page_tag,)*
                }
            }

            /// The language's native name.
            pub const fn own_name(self) -> &'static str {
                match self {
                    $(Lang::$name => $own,)+
                    $(Lang::$page_name => $page_own,)*
                }
            }

            /// The language in which lessons are shown when the UI is in this language.
            #[must_use]
            pub const fn of_lessons(self) -> Lang {
                match self {
                    $(Lang::$name => Lang::$name,)+
                    $(Lang::$page_name => Lang::English,)*
                }
            }
        }
    };
}

languages! {
    written {
        #[default]
        English "en" "English";
        /// Simplified Chinese, with Kafka's terms left in English.
        Chinese "zh" "中文";
    }
    page {
        /// Brazilian Portuguese.
        Portuguese "pt" "Português";
    }
}

impl Lang {
    /// The language for a browser's tag such as `zh-CN`.
    pub fn of_tag(tag: &str) -> Lang {
        let spoken =
            |language: &Lang| tag.get(..2).is_some_and(|own| own.eq_ignore_ascii_case(language.tag()));
        Lang::ALL.into_iter().find(spoken).unwrap_or_default()
    }

    /// The next language, wrapping around after the last.
    #[must_use]
    pub const fn next(self) -> Lang {
        Lang::ALL[(self as usize + 1) % Lang::ALL.len()]
    }
}

#[cfg(test)]
mod tests {
    use super::Lang;

    #[test]
    fn browser_tags_select_a_language_and_fall_back_to_english() {
        let read = ["zh", "zh-TW", "ZH-cn", "en-GB", "pt-BR", "eo", "z", ""];
        let read = read.map(|tag| Lang::of_tag(tag).tag());
        assert_eq!(read, ["zh", "zh", "zh", "en", "pt", "en", "en", "en"]);
    }

    #[test]
    fn next_cycles_through_all_languages() {
        let mut met = vec![Lang::default()];
        while met.last().map(|last| last.next()) != Some(Lang::default()) {
            met.extend(met.last().map(|last| last.next()));
        }
        assert_eq!(met, Lang::ALL);
    }

    #[test]
    fn every_language_maps_to_a_language_with_lessons() {
        for language in Lang::ALL {
            let lessons = language.of_lessons();
            assert_eq!(Lang::WRITTEN[lessons as usize], lessons);
            assert!(!Lang::WRITTEN.contains(&language) || lessons == language);
        }
    }
}
