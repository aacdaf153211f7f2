import { existsSync } from 'node:fs';
import { join } from 'node:path';

/** The directory of mongod: `HOLDFAST_MONGODB`, or one in PATH. Undefined: it is not installed. */
export const MONGODB_DIRECTORY = [
  process.env.HOLDFAST_MONGODB ?? '',
  ...(process.env.PATH ?? '').split(':'),
].find((directory) => directory !== '' && existsSync(join(directory, 'mongod')));
