// A short round trip through many places: from each of them always to the nearest one that is left, then turned around piece by piece
// until no turn makes it shorter. The shortest of these trips counts.
use std::{env, fs};

struct Place {
    name: String,
    latitude: f64,
    longitude: f64,
}

fn kilometers(from: &Place, to: &Place) -> f64 {
    let north = ((to.latitude - from.latitude) / 2.0).sin();
    let east = ((to.longitude - from.longitude) / 2.0).sin();
    let part = north * north + from.latitude.cos() * to.latitude.cos() * east * east;
    2.0 * 6371.0 * part.sqrt().asin()
}

fn read_places(file: &str) -> Option<Vec<Place>> {
    let text = fs::read_to_string(file).ok()?;
    let place = |line: &str| {
        let mut cells = line.splitn(3, ',');
        let mut angle = || Some(cells.next()?.parse::<f64>().ok()?.to_radians());
        let (latitude, longitude) = (angle()?, angle()?);
        Some(Place { name: cells.next()?.to_string(), latitude, longitude })
    };
    text.lines().skip(1).map(place).collect()
}

fn main() {
    let places = read_places("capitals.csv").expect("capitals.csv has latitude, longitude and name in each line");
    let first = env::args().nth(1).expect("the first argument is the beginning of a name");
    let far: Vec<Vec<f64>> = places.iter().map(|a| places.iter().map(|b| kilometers(a, b)).collect()).collect();
    let length = |trip: &[usize]| (0..trip.len()).map(|at| far[trip[at]][trip[(at + 1) % trip.len()]]).sum::<f64>();

    let trip_from = |start: usize| {
        let mut trip = vec![start];
        let mut left: Vec<usize> = (0..places.len()).filter(|&place| place != start).collect();
        while !left.is_empty() {
            let here = trip[trip.len() - 1];
            let nearest = (0..left.len()).min_by(|&a, &b| far[here][left[a]].total_cmp(&far[here][left[b]])).unwrap();
            trip.push(left.swap_remove(nearest));
        }
        shorten(&mut trip, &far);
        trip
    };
    let mut trip = (0..places.len()).map(trip_from).min_by(|a, b| length(a).total_cmp(&length(b))).unwrap();

    let start = trip.iter().position(|&place| places[place].name.starts_with(&first)).expect("no place begins like that");
    trip.rotate_left(start);
    trip.push(trip[0]);
    println!("kilometers,capital");
    let (mut traveled, mut previous) = (0.0, trip[0]);
    for place in trip {
        traveled += far[previous][place];
        previous = place;
        println!("{traveled:.0},{}", places[place].name);
    }
}

/// Turns pieces around as long as that makes the trip shorter.
fn shorten(trip: &mut [usize], far: &[Vec<f64>]) {
    let count = trip.len();
    let mut again = true;
    while again {
        again = false;
        for from in 1..count - 1 {
            for to in from + 1..count {
                let (before, after) = (trip[from - 1], trip[(to + 1) % count]);
                let now = far[before][trip[from]] + far[trip[to]][after];
                let turned = far[before][trip[to]] + far[trip[from]][after];
                if turned < now - 1e-9 {
                    trip[from..=to].reverse();
                    again = true;
                }
            }
        }
    }
}
