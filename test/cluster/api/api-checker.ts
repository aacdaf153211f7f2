import { readFileSync } from 'node:fs';
import { createServer, request, type Server } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { ROOT } from '../../harness/paths.ts';
import { mapSchemas, type Schema } from '../../structure/json-schema.ts';

type Content = Readonly<Record<string, { schema: Schema; 'x-events'?: Readonly<Record<string, Schema>> }>>;

interface Operation {
  readonly parameters?: readonly { name: string; required: boolean; schema: Schema }[];
  readonly requestBody?: { readonly content: Content };
  readonly responses: { readonly 200: { readonly content: Content } };
}

const DOCUMENT: {
  paths: Record<string, Record<string, Operation>>;
  components: { schemas: Record<string, Schema>; responses: { Error: { content: Content } } };
} = JSON.parse(readFileSync(join(ROOT, 'docs/openapi.json'), 'utf8'));
const JSON_TYPE = 'application/json';

/** Forbids the fields that a schema does not list. The document allows them, for the sake of later versions. */
function closed(schema: Schema): Schema {
  return mapSchemas(schema, ({ $ref, ...each }) => ({
    ...(each.type === 'object' && each.properties ? { additionalProperties: false } : {}),
    ...(typeof $ref === 'string' ? { $ref: $ref.split('/').at(-1) } : {}),
    ...each,
  }));
}

/** Proxies for control sockets that check all requests and responses against docs/openapi.json. */
export class ApiChecker {
  readonly #problems = new Set<string>();
  /** The routes that have succeeded, and the events of the watch stream as `event NAME`. */
  readonly seen = new Set<string>();
  readonly #ajv = new Ajv2020({ allowUnionTypes: true, inlineRefs: false, code: { optimize: false } });
  readonly #servers: Server[] = [];

  constructor() {
    for (const [name, schema] of Object.entries(DOCUMENT.components.schemas))
      this.#ajv.addSchema(closed(schema), name);
  }

  /** Starts a proxy for a socket, and returns the proxy's path. */
  async proxy(socketPath: string): Promise<string> {
    const server = createServer(async (incoming, outgoing) => {
      const { method = '', url = '', headers } = incoming;
      const body = await text(incoming);
      const { pathname, searchParams } = new URL(url, 'http://holdfast');
      const route = `${method} ${pathname}`;
      this.#checkRequest(route, method === 'GET' ? Object.fromEntries(searchParams) : JSON.parse(body));
      const forwarded = request({ socketPath, method, path: url, headers, agent: false }, (answer) => {
        const {
          statusCode = 0,
          headers: { 'content-type': type = '' },
        } = answer;
        outgoing.writeHead(statusCode, { 'content-type': type });
        let received = '';
        answer.setEncoding('utf8').on('data', (part: string) => {
          received += part;
          if (type !== JSON_TYPE) received = this.#checkEvents(route, type, received);
        });
        answer.on(
          'end',
          () => type === JSON_TYPE && this.checkResponse(route, statusCode, JSON.parse(received)),
        );
        answer.on('error', () => outgoing.destroy()).pipe(outgoing);
      });
      outgoing.once('close', () => forwarded.destroy());
      forwarded.on('error', () => outgoing.destroy()).end(body);
    });
    this.#servers.push(server);
    const path = `${socketPath}.p`;
    await new Promise<void>((resolve) => server.listen(path, resolve));
    return path;
  }

  /** Returns the differences from the document that were found since the last call. */
  takeProblems(): string[] {
    const found = [...this.#problems];
    this.#problems.clear();
    return found;
  }

  close(): void {
    for (const server of this.#servers) server.close().closeAllConnections();
  }

  checkResponse(route: string, status: number, body: unknown): void {
    const { content } =
      status === 200 ? operationOf(route).responses[200] : DOCUMENT.components.responses.Error;
    this.#check(`${status} response of ${route}`, content[JSON_TYPE]?.schema, body);
    if (status === 200) this.seen.add(route);
  }

  #checkRequest(route: string, fields: unknown): void {
    const { requestBody, parameters = [] } = operationOf(route);
    const schema = requestBody?.content[JSON_TYPE]?.schema ?? {
      type: 'object',
      properties: Object.fromEntries(parameters.map(({ name, schema }) => [name, schema])),
      required: parameters.filter(({ required }) => required).map(({ name }) => name),
    };
    this.#check(`request of ${route}`, schema, fields);
  }

  /** Checks the complete events in a text, and returns the rest. */
  #checkEvents(route: string, type: string, received: string): string {
    const blocks = received.split('\n\n');
    for (const block of blocks.slice(0, -1).filter((each) => !each.startsWith(':'))) {
      const [, name = '', data = 'null'] = /^event: (.*)\ndata: (.*)$/.exec(block) ?? [];
      const schema = operationOf(route).responses[200].content[type]?.['x-events']?.[name];
      this.#check(`event ${name}`, schema, JSON.parse(data));
      this.seen.add(route).add(`event ${name}`);
    }
    return blocks.at(-1) ?? '';
  }

  #check(subject: string, schema: Schema | undefined, value: unknown): void {
    if (!schema) {
      this.#problems.add(`${subject} is not described`);
      return;
    }
    if (!this.#ajv.getSchema(encodeURIComponent(subject)))
      this.#ajv.addSchema(closed(schema), encodeURIComponent(subject));
    if (this.#ajv.validate(encodeURIComponent(subject), value)) return;
    const errors = this.#ajv.errors?.map(
      (each) => `${each.instancePath} ${each.message} ${JSON.stringify(each.params)}`,
    );
    this.#problems.add(`${subject}: ${errors?.join('; ')}`);
  }
}

function operationOf(route: string): Operation {
  const [method = '', path = ''] = route.split(' ');
  const operation = DOCUMENT.paths[path]?.[method.toLowerCase()];
  if (!operation) throw new Error(`docs/openapi.json lacks ${route}`);
  return operation;
}
