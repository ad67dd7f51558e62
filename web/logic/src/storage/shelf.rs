//! The stored form of the model's shelf.

use super::{ReadError, Work, json, json_entry};
use crate::model::shelf::KeptWork;

const FORMAT: u64 = 1;

impl Work for KeptWork {
    fn read(text: &str) -> Result<KeptWork, ReadError> {
        // Parsing the text itself needs no second deserialiser for the frames.
        json_entry(text, FORMAT)?;
        Ok(serde_json::from_str(text).unwrap_or_default())
    }

    fn write(&self) -> String {
        if *self == KeptWork::default() { String::new() } else { json::write(self, FORMAT) }
    }

    fn merge(&mut self, copy: KeptWork) {
        KeptWork::merge(self, copy);
    }

    fn lacks(&self, other: &KeptWork) -> bool {
        other.attempts.iter().any(|attempt| {
            !self
                .attempts
                .iter()
                .any(|kept| kept.key == attempt.key && kept.frame.stage.contains(&attempt.frame.stage))
        })
    }
}
