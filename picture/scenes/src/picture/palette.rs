//! Gives the epochs in one picture different colours.

/// The epoch that has each colour.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Palette([Option<u32>; Palette::COLOURS]);

impl Palette {
    /// The number of colours: enough for a drawing's epochs, and for four elections after it.
    pub const COLOURS: usize = 12;

    /// Reserves a colour for each of these epochs, while any is free. Earlier reservations stay.
    #[must_use]
    pub fn with(mut self, epochs: impl IntoIterator<Item = u32>) -> Palette {
        for epoch in epochs {
            self.0[usize::from(self.colour(epoch))].get_or_insert(epoch);
        }
        self
    }

    /// The index of an epoch's colour. It follows from the number, unless another epoch has reserved that colour.
    pub fn colour(&self, epoch: u32) -> u8 {
        let usual = epoch as usize % Palette::COLOURS;
        let mut colours = (usual..Palette::COLOURS).chain(0..usual);
        colours.find(|&colour| self.0[colour].is_none_or(|owner| owner == epoch)).unwrap_or(usual) as u8
    }
}
