// Random walks in one long function call, counted in a map.
function countEnds(walks, steps) {
  const ends = new Map();
  let state = 7;
  for (let walk = 0; walk < walks; walk += 1) {
    let position = 0;
    for (let step = 0; step < steps; step += 1) {
      state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
      position += state / 0x1_0000_0000 - 0.5;
    }
    const key = Math.round(position) + 0;
    ends.set(key, (ends.get(key) ?? 0) + 1);
  }
  return ends;
}

process.stdout.write(`${JSON.stringify([...countEnds(5_000_000, 40)])}\n`);
