//! Why an action has no runnable command, or what to check before running one.

use serde::Serialize;

macro_rules! caveats {
    ($($name:ident $text:literal;)*) => {
        /// A caveat on one step of the script. The web app's translations are under `tools.caveat.<Name>`.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
        pub enum Caveat {
            $(#[doc = $text] $name,)*
        }

        impl Caveat {
            /// The caveat in English.
            pub const fn text(self) -> &'static str {
                match self {
                    $(Caveat::$name => $text,)*
                }
            }
        }

        #[cfg(test)]
        const ALL: &[Caveat] = &[$(Caveat::$name,)*];
    };
}

caveats! {
    SimulationOnly "Simulation only. No command is generated for:";
    Failed "Commented out: this request failed in the simulation.";
    NotInRelease "The tools of this Kafka release cannot do this:";
    InvalidName "No command: the name is invalid or contains unprintable characters.";
    InternalTopic "No command: Kafka creates this internal topic itself.";
    RecordCount "Commented out: records in this run have no real size. Fill in a size in bytes.";
    Inexact "Commented out: the simulator may have capped or rounded this value. Fill in the value you want.";
    Offset "Commented out: simulated offsets count from the start of the run. Fill in an offset from your cluster.";
    StoppedBroker "The tool rejects a plan that names a stopped broker, so start the broker first. The simulation continued as if the plan had been sent through the Admin API, which accepts it.";
    NewController "Run this on the new controller, with its own properties file.";
    ControllerIds "Commented out: fill in the node id and directory id shown by kafka-metadata-quorum.sh describe --replication.";
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_page_has_the_same_text_for_every_caveat() {
        let page: serde_json::Value =
            serde_json::from_str(include_str!("../../../../picture/words/i18n/en.json"))
                .expect("a language file");
        for caveat in ALL {
            assert_eq!(page[format!("tools.caveat.{caveat:?}")], caveat.text());
        }
    }
}
