const SIZE = 624;

/**
 * Returns a function that draws an integer below its argument. It is MT19937 with the seeding and the rejection
 * sampling of Python's `random`, because the published figures are for the clusters that this sequence yields.
 */
export function seededRandom(seed: number): (bound: number) => number {
  const state = new Uint32Array(SIZE);
  const word = (at: number) => state[at % SIZE] ?? 0;
  const mixed = (at: number, factor: number) => Math.imul(word(at - 1) ^ (word(at - 1) >>> 30), factor);
  state[0] = 19_650_218;
  for (let at = 1; at < SIZE; at++) state[at] = mixed(at, 1_812_433_253) + at;
  for (let step = 0; step < 2 * SIZE - 1; step++) {
    const at = (step % (SIZE - 1)) + 1;
    state[at] =
      step < SIZE ? (word(at) ^ mixed(at, 1_664_525)) + seed : (word(at) ^ mixed(at, 1_566_083_941)) - at;
    if (at === SIZE - 1) state[0] = word(at);
  }
  state[0] = 0x8000_0000;
  let position = 0;
  const next = () => {
    const joined = (word(position) & 0x8000_0000) | (word(position + 1) & 0x7fff_ffff);
    let value = word(position + 397) ^ (joined >>> 1) ^ (joined & 1 ? 0x9908_b0df : 0);
    state[position++ % SIZE] = value;
    value ^= value >>> 11;
    value ^= (value << 7) & 0x9d2c_5680;
    value ^= (value << 15) & 0xefc6_0000;
    return value ^ (value >>> 18);
  };
  return (bound) => {
    for (;;) {
      const value = next() >>> Math.clz32(bound);
      if (value < bound) return value;
    }
  };
}
