/** The method by which a target was fenced. */
export type ConfirmationMethod = 'off' | 'reset' | 'fabric' | 'watchdog' | 'operator';

/** Returns whether the method can break a two-voter tie: only power-off or reset (rules 9, 11, 18). */
export function breaksTie(method: ConfirmationMethod): method is 'off' | 'reset' {
  return method === 'off' || method === 'reset';
}
