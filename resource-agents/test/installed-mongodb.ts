import { existsSync } from 'node:fs';
import { join } from 'node:path';

/** The directory of mongod, from `HOLDFAST_MONGODB` or PATH. Undefined if it is not installed. */
export const MONGODB_DIRECTORY = [
  process.env.HOLDFAST_MONGODB ?? '',
  ...(process.env.PATH ?? '').split(':'),
].find((directory) => directory !== '' && existsSync(join(directory, 'mongod')));
