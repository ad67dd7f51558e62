//! The keyframes of one number.

/// Pairs of a sample and the number's value in hundredths, in one flat list. The value changes evenly between two
/// keyframes, and jumps if they have the same sample.
pub type Channel = Vec<i32>;

/// The largest error of an interpolated value, in hundredths. It is less than can be seen of a position.
const MAX_ERROR: f64 = 30.0;
/// The same as a part of the number's range, for small numbers such as an opacity.
const MAX_RELATIVE_ERROR: f64 = 0.03;
/// A change is a jump if it is this many times as large as the changes before and after it.
const JUMP_RATIO: i32 = 4;

/// The keyframes of these values of consecutive samples, from the sample `first` on.
pub(super) fn keyframes(first: usize, values: &[i32]) -> Channel {
    let range = values.iter().max().zip(values.iter().min()).map_or(0, |(max, min)| max - min);
    let tolerance = (f64::from(range) * MAX_RELATIVE_ERROR).min(MAX_ERROR);
    let mut channel = Vec::new();
    let mut add = |index: usize, value: i32| channel.extend([(first + index) as i32, value]);
    let mut from = 0;
    add(0, values[0]);
    while from + 1 < values.len() {
        let mut to = from + 1;
        if is_jump(values, from) {
            add(to, values[from]);
        } else {
            while to + 1 < values.len() && !is_jump(values, to) && is_line(&values[from..=to + 1], tolerance)
            {
                to += 1;
            }
        }
        add(to, values[to]);
        from = to;
    }
    channel
}

/// Whether the value jumps after this index, as when a message reappears at its sender.
fn is_jump(values: &[i32], index: usize) -> bool {
    let change = |from: usize| values.get(from + 1).map_or(0, |next| (next - values[from]).abs());
    let before = index.checked_sub(1).map_or(0, change);
    change(index) > JUMP_RATIO * before.max(change(index + 1))
}

fn is_line(values: &[i32], tolerance: f64) -> bool {
    let start = f64::from(values[0]);
    let slope = (f64::from(values[values.len() - 1]) - start) / (values.len() - 1) as f64;
    let error = |(index, value): (usize, &i32)| (start + slope * index as f64 - f64::from(*value)).abs();
    values.iter().enumerate().map(error).all(|error| error <= tolerance)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rest_and_a_movement_have_a_keyframe_between_them() {
        assert_eq!(keyframes(3, &[0, 0, 0, 500, 1000]), [3, 0, 5, 0, 7, 1000]);
    }

    #[test]
    fn a_jump_is_not_interpolated() {
        let values = [0, 100, 200, 300, 400, 500, 0, 100];
        assert_eq!(keyframes(0, &values), [0, 0, 5, 500, 6, 500, 6, 0, 7, 100]);
    }
}
