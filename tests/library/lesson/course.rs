//! The route of the course: its length, its order, and the terms that it uses in either order.

use synod::lesson::course;
use synod::lesson::library::LessonCard;

/// The route with the Raft part first, and with the Paxos part first.
pub fn both_orders() -> [Vec<&'static LessonCard>; 2] {
    [["agree", "raft", "paxos"], ["agree", "paxos", "raft"]].map(|parts| {
        parts.iter().flat_map(|part| course::route().filter(move |card| card.chapter == *part)).collect()
    })
}

#[test]
fn the_route_has_at_most_fourteen_lessons_of_at_most_nine_pages() {
    assert!((10..=14).contains(&course::route().count()));
    for card in course::route() {
        assert!(card.lesson().tasks.len() <= 9, "{} has too many pages", card.id);
    }
}

#[test]
fn a_lesson_of_the_route_requires_only_earlier_ones_in_either_order() {
    for order in both_orders() {
        assert_eq!(order.len(), course::route().count());
        for (index, card) in order.iter().enumerate() {
            let is_earlier = |id: &String| order[..index].iter().any(|earlier| earlier.id == *id);
            assert!(card.requires.iter().all(is_earlier), "{} requires {:?}", card.id, card.requires);
        }
    }
}
