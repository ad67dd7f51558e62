//! Former names of public items, grouped by the top-level module that defines them.
//!
//! Each is re-exported from the module where it used to be, so existing programs still compile.

pub(crate) mod print {
    /// The former name of [`DescribeError`](crate::print::DescribeError).
    #[deprecated(note = "renamed to DescribeError")]
    pub type Untold = crate::print::DescribeError;

    /// The former name of [`Query`](crate::print::Query).
    #[deprecated(note = "renamed to Query")]
    pub type Question = crate::print::Query;

    /// The former name of [`GroupDescription`](crate::print::GroupDescription).
    #[deprecated(note = "renamed to GroupDescription")]
    pub type Described = crate::print::GroupDescription;
}

pub(crate) mod advice {
    /// The former name of [`Impact`](crate::advice::Impact).
    #[deprecated(note = "renamed to Impact")]
    pub type Loses = crate::advice::Impact;
}

pub(crate) mod known {
    /// The former name of [`ClusterDescription`](crate::known::ClusterDescription).
    #[deprecated(note = "renamed to ClusterDescription")]
    pub type Known = crate::known::ClusterDescription;

    /// The former name of [`SkippedSettings`](crate::known::SkippedSettings).
    #[deprecated(note = "renamed to SkippedSettings")]
    pub type Left = crate::known::SkippedSettings;
}
