import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CATALOGUE, type ErrorCode } from '@holdfast/model';
import { CONTROL_PATHS, httpStatus } from '@holdfast/protocol';
import {
  createFormatter,
  createParser,
  createProgram,
  DEFAULT_CONFIG,
  LiteralType,
  SchemaGenerator,
  StringType,
  type SubNodeParser,
  ts,
  UnionType,
} from 'ts-json-schema-generator';
import { mapSchemas, type Schema } from './json-schema.ts';
import { ROOT } from './source-files.ts';

const SCHEMAS = '#/components/schemas/';
const ERROR_RESPONSE = { $ref: '#/components/responses/Error' };
/** The routes that only Holdfast's own programs call. */
const INTERNAL_ROUTES: readonly (keyof typeof CONTROL_PATHS)[] = [
  'databaseSetup',
  'development',
  'dlm',
  'dlmView',
  'machines',
  'witnessStore',
];
const INTERNAL_NOTE =
  "Internal: only Holdfast's own programs call this route, and any release may change it.";
/** Nearly every version adds error codes, so they are not an enumeration that a generated client would enforce. */
const ERROR_CODE_AS_STRING: SubNodeParser = {
  supportsNode: (node) => ts.isTypeAliasDeclaration(node) && node.name.text === 'ErrorCode',
  createType: () => new StringType(),
};

/** Resolves `T['field']` to its strings. Within the definition of T, the generator would take it for T itself. */
function indexedStrings(checker: ts.TypeChecker): SubNodeParser {
  const stringsOf = (node: ts.Node): string[] => {
    const type = checker.getTypeAtLocation(node);
    return type.isUnion() && type.types.every((each) => each.isStringLiteral())
      ? type.types.map(({ value }) => value).sort()
      : [];
  };
  return {
    supportsNode: (node) => ts.isIndexedAccessTypeNode(node) && stringsOf(node).length > 0,
    createType: (node) => new UnionType(stringsOf(node).map((value) => new LiteralType(value))),
  };
}

/** Generates the content of docs/openapi.json from CONTROL_PATHS and the interface ControlApi. */
export function openApiText(): string {
  const { ControlApi: routes, ...schemas } = schemasOfTypes();
  const paths: Record<string, Record<string, unknown>> = {};
  for (const [name, route] of Object.entries(CONTROL_PATHS)) {
    const [method = '', path = ''] = route.split(' ');
    paths[path] = {
      ...paths[path],
      [method.toLowerCase()]: operation(name, method, routes!.properties![name]!),
    };
  }
  const { version, license } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  const document = {
    openapi: '3.1.0',
    info: {
      title: 'Holdfast control API',
      version,
      description:
        'JSON over HTTP on the Unix socket /run/holdfast/holdfast.sock. The daemon identifies the user through the ' +
        'socket. Later versions add routes, fields and values of enumerations, so a client must accept those that ' +
        'it does not know. See api.md.',
      license: { name: license, identifier: license },
    },
    servers: [{ url: 'http://holdfast', description: 'The Unix socket; the host name is ignored.' }],
    security: [{}, { dashboardToken: [] }],
    paths,
    components: {
      securitySchemes: {
        dashboardToken: {
          type: 'http',
          scheme: 'bearer',
          description: "A dashboard token. Its permissions replace those of the socket's user.",
        },
      },
      responses: { Error: errorResponse() },
      schemas,
    },
  };
  return `${JSON.stringify(document, null, 2)}\n`;
}

/** Returns the schemas of ControlApi, ApiError and all exported types that they refer to, by name. */
function schemasOfTypes(): Record<string, Schema> {
  const config = {
    ...DEFAULT_CONFIG,
    path: join(ROOT, 'packages/shared/protocol/src/{control-api,control}.ts'),
    tsconfig: join(ROOT, 'packages/shared/protocol/tsconfig.json'),
    skipTypeCheck: true,
  };
  const program = createProgram(config);
  const parser = createParser(program, config, (chain) => {
    chain.addNodeParser(ERROR_CODE_AS_STRING).addNodeParser(indexedStrings(program.getTypeChecker()));
  });
  const generator = new SchemaGenerator(program, parser, createFormatter(config), config);
  const definitions = ['ControlApi', 'ApiError'].flatMap((name) =>
    Object.entries(generator.createSchema(name).definitions ?? {}),
  );
  return Object.fromEntries(
    definitions
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([name, schema]) => [componentName(name), mapSchemas({ ...(schema as object) }, toOpenApi)]),
  );
}

/** Converts the generator's draft 7 to the dialect of OpenAPI 3.1. */
function toOpenApi({
  $ref,
  items,
  default: usual,
  description,
  additionalProperties,
  ...others
}: Schema): Schema {
  // A `@default` tag is often a phrase and not a value.
  const text = [description, usual === undefined ? undefined : `Default: ${usual}.`]
    .filter(Boolean)
    .join(' ');
  return {
    ...(typeof $ref === 'string'
      ? { $ref: SCHEMAS + componentName(decodeURIComponent($ref.slice($ref.lastIndexOf('/') + 1))) }
      : {}),
    ...(text ? { description: text } : {}),
    ...others,
    // Later versions add fields, so no object is closed.
    ...(additionalProperties ? { additionalProperties } : {}),
    ...(items === undefined ? {} : { [Array.isArray(items) ? 'prefixItems' : 'items']: items }),
  };
}

/** Makes the name of a generic type, such as `List<Rule>`, a valid component name. */
function componentName(type: string): string {
  return type.replace(/\W+/g, '_').replace(/_$/, '');
}

function operation(name: string, method: string, { description = '', properties = {} }: Schema): unknown {
  const [summary, ...details] = description.split(/(?<=\.)\s+/);
  if (!summary) throw new Error(`the route ${name} has no comment in ControlApi`);
  const { query, request, response, events } = properties;
  const isInternal = INTERNAL_ROUTES.some((each) => each === name);
  const input =
    method === 'GET'
      ? { parameters: request && parameters(request) }
      : { parameters: query && parameters(query), requestBody: { required: true, content: json(request!) } };
  return {
    operationId: name,
    summary,
    description: [...(isInternal ? [INTERNAL_NOTE] : []), ...details].join(' ') || undefined,
    'x-internal': isInternal || undefined,
    ...input,
    responses: {
      200: events
        ? streamResponse(events)
        : { description: 'Success.', content: json(envelope(true, 'value', response!)) },
      default: ERROR_RESPONSE,
    },
  };
}

function parameters({ properties, required = [] }: Schema): unknown[] {
  if (!properties) throw new Error('the query of a GET route must be an object type that is not exported');
  return Object.entries(properties).map(([name, { description, ...schema }]) => ({
    name,
    in: 'query',
    required: required.includes(name),
    description,
    schema,
  }));
}

/** OpenAPI 3.1 cannot describe the items of a stream, so their schemas are in an extension. */
function streamResponse({ properties }: Schema): unknown {
  return {
    description:
      'Server-sent events. The data of each is one line of JSON, whose schema `x-events` gives by event name.',
    content: { 'text/event-stream': { schema: { type: 'string' }, 'x-events': properties } },
  };
}

function errorResponse(): unknown {
  const statuses = new Set((Object.keys(CATALOGUE) as ErrorCode[]).map(httpStatus));
  return {
    description: `An error, with the status ${[...statuses].sort().join(', ')}. Programs should test \`error.code\`.`,
    content: json(envelope(false, 'error', { $ref: `${SCHEMAS}ApiError` })),
  };
}

function envelope(ok: boolean, field: string, schema: Schema): Schema {
  return {
    type: 'object',
    properties: { ok: { type: 'boolean', const: ok }, [field]: schema },
    required: ['ok', field],
  };
}

function json(schema: Schema): unknown {
  return { 'application/json': { schema } };
}
