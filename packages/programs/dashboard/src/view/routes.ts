/** The paths below `/api/` to which the page posts. The page and the server are both checked against this list. */
export type PostedPath =
  | 'session'
  | 'forecast'
  | 'action'
  | 'procedure'
  | 'acknowledge'
  | 'database/details'
  | 'incident/post-mortem'
  | 'node/details'
  | `resource/${'why' | 'details'}`
  | `configuration/${'open' | 'preview' | 'apply'}`;

export type ApiRoute = `GET /api/${'entrance' | 'live'}` | `POST /api/${PostedPath}`;
