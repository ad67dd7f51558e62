//! Teaching plans.

use crate::demonstration::Demonstration;
use kraftscope_tutorials::Inline;
use kraftscope_tutorials::plan::{Annotations, Plan};
use serde::{Deserialize, Serialize};

/// A plan with everything that its class shows. The topic is already renamed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OpenPlan {
    pub plan: Plan,
    /// One entry for each step.
    pub material: Vec<Material>,
    /// The lecturer's own words, which `plan` does not include.
    pub annotations: Annotations,
    /// The names of the lessons to take before the class.
    pub preparation: Vec<String>,
}

/// What belongs to one step.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Material {
    /// The step's name.
    pub step: String,
    /// The text of its lesson or challenge.
    pub text: String,
    /// A challenge's hints, followed by what it shows.
    pub hints: Vec<Vec<Inline>>,
    /// Its line in the summary.
    pub takeaway: Vec<Inline>,
    /// The items of the built-in homework that practise it.
    pub practice: Vec<String>,
    /// The frames of a rehearsal or a saved run.
    pub demonstration: Option<Demonstration>,
}
