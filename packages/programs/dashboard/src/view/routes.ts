import type { DatabaseReading } from './database-details.ts';
import type { NodeDetails } from './node-details.ts';
import type { ResourceDetails } from './resource-details.ts';

/** The response of each path from which the panels read. */
export interface Readings {
  readonly 'database/details': DatabaseReading;
  readonly 'incident/post-mortem': readonly string[];
  readonly 'node/details': NodeDetails;
  readonly 'resource/details': ResourceDetails;
  readonly 'resource/why': readonly string[];
}

/** The paths below `/api/` to which the page posts. The page and the server are both checked against this list. */
export type PostedPath =
  | keyof Readings
  | 'session'
  | 'forecast'
  | 'action'
  | 'procedure'
  | 'acknowledge'
  | `configuration/${'open' | 'draft' | 'merge' | 'preview' | 'apply'}`;

export type ApiRoute = `GET /api/${'entrance' | 'live'}` | `POST /api/${PostedPath}`;
