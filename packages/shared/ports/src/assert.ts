/** Thrown when an invariant is violated. The daemon exits on it. */
export class AssertionFailure extends Error {
  override readonly name = 'AssertionFailure';
  readonly details: Readonly<Record<string, unknown>>;

  constructor(message: string, details: Readonly<Record<string, unknown>> = {}) {
    super(message);
    this.details = details;
  }
}

/** Checks an invariant, also in production. @throws AssertionFailure if the condition is false */
export function assert(
  condition: unknown,
  message: string,
  details?: Readonly<Record<string, unknown>>,
): asserts condition {
  if (!condition) throw new AssertionFailure(message, details);
}
