//! The configs that clients have set and that the simulated metadata does not hold in that form, such as a topic's
//! codec or its list of throttled replicas.

use std::collections::BTreeMap;

/// A `ConfigResource`: its type and its name.
pub(in crate::api) type Resource<'a> = (i8, &'a str);

#[derive(Clone, Debug, Default)]
pub(crate) struct StoredConfigs(BTreeMap<(i8, String), BTreeMap<String, String>>);

impl StoredConfigs {
    /// The stored keys and values of a resource.
    pub(in crate::api) fn of(&self, (kind, name): Resource<'_>) -> impl Iterator<Item = (&String, &String)> {
        self.0.get(&(kind, name.to_owned())).into_iter().flatten()
    }

    pub(in crate::api) fn get(&self, (kind, name): Resource<'_>, key: &str) -> Option<&str> {
        Some(self.0.get(&(kind, name.to_owned()))?.get(key)?.trim())
    }

    /// The name of each resource of this kind that has the key, with its value.
    pub(in crate::api) fn with_key(&self, kind: i8, key: &str) -> Vec<(&str, &str)> {
        let of_kind = self.0.iter().filter(|((own, _), _)| *own == kind);
        of_kind.filter_map(|((_, name), values)| Some((name.as_str(), values.get(key)?.as_str()))).collect()
    }

    /// Stores a value, or removes the key if there is none.
    pub(in crate::api) fn set(&mut self, (kind, name): Resource<'_>, key: &str, value: Option<&str>) {
        let resource = (kind, name.to_owned());
        match value {
            Some(value) => drop(self.0.entry(resource).or_default().insert(key.into(), value.into())),
            None => drop(self.0.get_mut(&resource).and_then(|values| values.remove(key))),
        }
    }

    /// Removes all values of a resource.
    pub(in crate::api) fn clear(&mut self, (kind, name): Resource<'_>) {
        self.0.remove(&(kind, name.to_owned()));
    }
}
