/** A JSON Schema, with the keywords that are read here. */
export interface Schema {
  readonly [keyword: string]: unknown;
  readonly description?: string;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
}

/** Applies a function to a schema and all schemas within it. */
export function mapSchemas(schema: Schema, change: (schema: Schema) => Schema): Schema {
  const map = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(map);
    return typeof value === 'object' ? mapSchemas(value as Schema, change) : value;
  };
  const mapped: Record<string, unknown> = { ...schema };
  for (const keyword of ['items', 'prefixItems', 'additionalProperties', 'anyOf', 'allOf', 'oneOf'])
    if (keyword in schema) mapped[keyword] = map(schema[keyword]);
  if (schema.properties)
    mapped.properties = Object.fromEntries(
      Object.entries(schema.properties).map(([key, each]) => [key, map(each)]),
    );
  return change(mapped);
}
