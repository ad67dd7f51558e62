//! Macros that define invariants and bounds, one per row.

/// Defines an enum of invariants, each with a code, an optional long name and a statement.
macro_rules! promises {
    ($(#[$of:meta])* pub enum $enum:ident { $($id:ident $($name:ident)? $statement:literal;)+ }) => {
        $(#[$of])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum $enum { $(#[doc = concat!($(stringify!($name), ": ",)? $statement)] $id,)+ }

        impl $enum {
            /// All variants.
            pub const ALL: &[$enum] = &[$($enum::$id,)+];

            /// The short code.
            pub const fn id(self) -> &'static str {
                match self { $($enum::$id => stringify!($id),)+ }
            }

            /// The statement of what must hold.
            pub const fn statement(self) -> &'static str {
                match self { $($enum::$id => $statement,)+ }
            }
        }
    };
}

/// Defines a world's bounds: numbers with a valid range and a command-line name. Some are search budgets.
macro_rules! bounds {
    ($(#[$of:meta])* pub struct Bounds {
        $($(#[doc = $about:literal])+ $field:ident: $type:ident = $name:literal $least:literal..=$most:expr $(, $budget:ident)?;)+
    }) => {
        $(#[$of])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub struct Bounds { $($(#[doc = $about])+ pub $field: $type,)+ }

        impl Bounds {
            /// The name, description (from the doc comment) and value of each bound.
            pub fn rows(&self) -> Vec<(&'static str, &'static str, u32)> {
                vec![$(($name, concat!($($about),+), u32::from(self.$field)),)+]
            }

            /// Sets a bound by name. The error lists the valid names or values.
            pub fn set(&mut self, name: &str, value: u32) -> Result<(), String> {
                match name {
                    $($name if ($least..=$most).contains(&value) => self.$field = bounds!(@$type value),
                    $name => return Err(format!("{name} must be between {} and {}, got {value}", $least, $most)),)+
                    _ => {
                        let known: Vec<&str> = self.rows().iter().map(|row| row.0).collect();
                        return Err(format!("unknown bound '{name}': expected one of {}", known.join(", ")));
                    }
                }
                Ok(())
            }

            /// The limit of each search budget.
            fn budgets(&self) -> [u8; BUDGETS] {
                let mut budgets = [0; BUDGETS];
                $($(budgets[$budget] = self.$field;)?)+
                budgets
            }
        }
    };
    (@bool $value:ident) => { $value == 1 };
    (@$type:ident $value:ident) => { $value as $type };
}
