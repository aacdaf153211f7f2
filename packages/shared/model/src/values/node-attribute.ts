const STEP = /^value(?:\+\+|\+=(-?\d+))$/;

/**
 * Returns the new value of a node attribute. `value++` and `value+=N` increment the current value, or 0 if that is not
 * a number. Any other string is used literally.
 */
export function nextAttributeValue(text: string, present: string | undefined): string {
  const step = STEP.exec(text);
  return step ? String((Number(present) || 0) + Number(step[1] ?? 1)) : text;
}

const PRIVATE = 'private:';

/** Returns the stored name of a private attribute, which agents can exchange but rules cannot see. */
export function privateAttribute(name: string): string {
  return `${PRIVATE}${name}`;
}

/** Returns whether an attribute is private, and so hidden from rules and from node listings. */
export function isPrivateAttribute(name: string): boolean {
  return name.startsWith(PRIVATE);
}

/** Returns the name under which a dampened value is replicated until it takes effect: as JSON, null for a deletion. */
export function pendingAttribute(name: string): string {
  return privateAttribute(`#pending:${name}`);
}

/** The prefix of the stored name of a transient attribute that is a node's utilization. */
export const TRANSIENT_UTILIZATION = '#utilization:';
