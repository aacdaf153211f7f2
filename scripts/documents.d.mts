/** Copies docs/ and the Markdown files it links to into a directory. Other links become plain text. */
export function writeDocuments(directory: string): void;
