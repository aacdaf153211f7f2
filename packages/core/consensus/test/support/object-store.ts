interface Request {
  readonly object: string;
  readonly by: string;
  readonly atMs: number;
}

/** A store of create-once objects behind a network that drops and delays requests and responses. */
export class ObjectStore {
  readonly #draw: () => number;
  readonly #isHonest: boolean;
  readonly #owners = new Map<string, string>();
  readonly #known = new Set<string>();
  #requests: Request[] = [];
  #responses: Request[] = [];

  /** @param isHonest if false, the store ignores the create-once condition and reports success to every writer */
  constructor(draw: () => number, isHonest: boolean) {
    this.#draw = draw;
    this.#isHonest = isHonest;
  }

  create(object: string, by: string, nowMs: number): void {
    if (this.#requests.some((each) => each.object === object && each.by === by)) return;
    if (!this.isKnownBy(by, object)) this.#requests.push({ object, by, atMs: nowMs + this.#draw() * 800 });
  }

  /** Returns true if the member has received a response that it created the object. */
  isKnownBy(name: string, object: string): boolean {
    return this.#known.has(`${name} ${object}`);
  }

  deliver(nowMs: number): void {
    const due = this.#requests.filter(({ atMs }) => atMs <= nowMs);
    this.#requests = this.#requests.filter(({ atMs }) => atMs > nowMs);
    for (const { object, by } of due) {
      if (this.#draw() < 0.2) continue;
      if (!this.#owners.has(object) || !this.#isHonest) this.#owners.set(object, by);
      if (this.#owners.get(object) === by && this.#draw() < 0.8)
        this.#responses.push({ object, by, atMs: nowMs + this.#draw() * 400 });
    }
    for (const { object, by, atMs } of this.#responses) if (atMs <= nowMs) this.#known.add(`${by} ${object}`);
    this.#responses = this.#responses.filter(({ atMs }) => atMs > nowMs);
  }
}
