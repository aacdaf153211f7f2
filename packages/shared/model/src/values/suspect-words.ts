/** The value after an option or a word that usually introduces a password. */
const INTRODUCED =
  /(?:(?<!\S)(?:-p ?|-[aPw] |-[uU] ?[^\s:%]{0,64}[:%])|(?:bearer|pass|password|pwd|auth|key)["']?[ =:>]{1,3})["']?([^\s"'&;<-][^\s"'&;<]*)/gi;
const WORD = /[^\s"'`=:@&?#,;<>|(){}[\]$\\]+/g;
/** A part of a name such as `db-node-01`, of an option or of an address. */
const NAME_PART = /^(?:(?:[A-Z]?[a-z]+|[A-Z]+)\d{0,2}|\d*)$/;
const MIN_LENGTH = 8;

/**
 * Returns what to search for in output, for a hidden part of a value: the part itself, and its words that may be
 * secrets. Masking its other words, such as `production` or `8080`, would make every log unreadable.
 */
export function suspectWords(part: string): string[] {
  return [
    ...(part.length >= MIN_LENGTH && /\S\s+\S/.test(part) ? [part] : []),
    ...introducedWords(part),
    ...unusualWords(part),
  ];
}

/** Returns the words that follow what usually introduces a password, such as `-p`. */
export function introducedWords(text: string): string[] {
  return [...text.matchAll(INTRODUCED)].flatMap(([, word = '']) =>
    /^([/$]|\d{1,5}$)/.test(word) ? [] : word,
  );
}

/** Returns the words that look generated. */
export function unusualWords(text: string): string[] {
  return (text.match(WORD) ?? [])
    .flatMap((word) => (/^\/[^/]/.test(word) ? [] : word.split('/')))
    .filter(
      (word) => word.length >= MIN_LENGTH && !word.split(/[-_.]/).every((each) => NAME_PART.test(each)),
    );
}
