/** Returns the visible commands from the oclif manifest, sorted by id. */
export function readCommands(): import('@oclif/core').Command.Cached[];

/** Writes the man pages to usr/share/man in the package tree. */
export function writeManual(tree: string, version: string): void;
