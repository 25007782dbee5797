// An HTTP API as an OpenAPI document and as a page.
import { STATUS_CODES } from "node:http";
import { type Route, relayErrorBodySchema } from "@quorate/wire/internal";
import { readManifest, root } from "../lib/workspace.ts";
import { banner, code, joinBlocks, type Row, slugify, table } from "./markdown.ts";
import { formatType, type JsonSchema, listMembers, type Member, toJsonSchema } from "./schema.ts";

/** JSON by the name of its schema, or the media type of anything else. */
type Content<Name> = Name | `${string}/${string}`;
type Parameter = { readonly description: string; readonly schema: JsonSchema };

/** What the route table doesn't say about a route. */
export type Operation<Name extends string = string> = {
  readonly summary: string;
  readonly description?: string;
  readonly query?: Readonly<Record<string, Parameter>>;
  readonly body?: Content<Name>;
  readonly response: Content<Name>;
  /** What each successful status means. The default is 200 alone. */
  readonly statuses?: Readonly<Record<number, string>>;
};

/** An API, with one operation for each route of its server. */
export type Api = {
  readonly title: string;
  /** The name of its files in docs/reference, without the extension. */
  readonly name: string;
  readonly description: string;
  /** Markdown that follows the description on the page. */
  readonly links: string;
  readonly routes: Readonly<Record<string, Route>>;
  readonly operations: Readonly<Record<string, Operation>>;
  readonly pathParameters: Readonly<Record<string, Parameter>>;
  readonly schemas: Readonly<Record<string, JsonSchema>>;
  readonly errors: Readonly<Record<string, { readonly status: number; readonly retryable: boolean }>>;
};

const isMediaType = (content: string): boolean => content.includes("/");
const getSchemas = (api: Api): Api["schemas"] => ({
  ...api.schemas,
  Error: toJsonSchema(relayErrorBodySchema, ["wire", "RelayErrorBody"]),
});

function listOperations(api: Api) {
  return Object.entries(api.routes).map(([id, { method, path }]) => {
    const operation = api.operations[id];
    if (operation === undefined) throw new Error(`${api.title} doesn't describe the route ${id}`);
    const inPath = Array.from(path.matchAll(/:(\w+)/g), ([, name = ""]) => {
      const parameter = api.pathParameters[name];
      if (parameter === undefined) throw new Error(`${api.title} doesn't describe the parameter ${name}`);
      return { name, in: "path", required: true, ...parameter };
    });
    const inQuery = Object.entries(operation.query ?? {}).map(([name, each]) => ({ name, in: "query", ...each }));
    const parameters = [...inPath, ...inQuery];
    return { id, method, path: path.replaceAll(/:(\w+)/g, "{$1}"), parameters, statuses: { 200: "OK" }, ...operation };
  });
}

function listErrors({ errors }: Api): readonly { status: number; codes: string }[] {
  return Array.from(
    Map.groupBy(Object.entries(errors), ([, { status }]) => status),
    ([status, same]) => ({
      status,
      codes: same.map(([name, { retryable }]) => code(name) + (retryable ? " (retryable)" : "")).join(", "),
    }),
  );
}

/** The API in OpenAPI 3.1. */
export function toOpenApi(api: Api): Record<string, unknown> {
  const toContent = (content: string) =>
    isMediaType(content)
      ? { [content]: {} }
      : { "application/json": { schema: { $ref: `#/components/schemas/${content}` } } };
  const paths: Record<string, Record<string, unknown>> = {};
  for (const { id, method, path, summary, description, parameters, body, response, statuses } of listOperations(api)) {
    const successes = Object.entries(statuses).map(([status, meaning]) => [
      status,
      { description: meaning, content: toContent(response) },
    ]);
    paths[path] ??= {};
    paths[path][method.toLowerCase()] = {
      operationId: id,
      summary,
      description,
      parameters,
      requestBody: body && { required: true, content: toContent(body) },
      responses: { ...Object.fromEntries(successes), default: { $ref: "#/components/responses/Error" } },
    };
  }
  const errors = listErrors(api).map(({ status, codes }) => `- ${status}: ${codes}`);
  return {
    openapi: "3.1.0",
    info: { title: `Quorate: ${api.title}`, version: readManifest(root).version, description: api.description },
    paths,
    components: {
      schemas: getSchemas(api),
      responses: { Error: { description: `An error.\n\n${errors.join("\n")}`, content: toContent("Error") } },
    },
  };
}

/** The heading under which each list of members was first printed. */
type Printed = Map<string, string>;

/** The members below `prefix`, as the rows that they'd have at the top of a table. */
const listRows = (members: readonly Member[], prefix = ""): readonly Row[] =>
  members
    .filter(({ path }) => path.startsWith(prefix))
    .map(({ path, schema, isRequired }) => [
      code(path.slice(prefix.length)),
      formatType(schema) + (isRequired ? "" : " (optional)"),
      schema.description ?? "",
    ]);

/** The contract reference has the members of a job's request, from the same comments. */
const REQUEST = { path: "body.request", link: "[Request](contracts.md#request)" };

/** A table of members. An object that an earlier table describes links there, in place of its members. */
function renderMembers(title: string, members: readonly Member[], printed: Printed): string {
  const link = `[${title}](#${slugify(title)})`;
  const links = new Map([[REQUEST.path, REQUEST.link]]);
  for (const { path } of members) {
    const nested = listRows(members, `${path}.`);
    const earlier = printed.get(nested.join());
    if (earlier !== undefined) links.set(path, earlier);
    else if (nested.length > 2) printed.set(nested.join(), `${code(path)} of ${link}`);
  }
  printed.set(listRows(members).join(), link);

  const shown = members.filter(({ path }) => ![...links.keys()].some((parent) => path.startsWith(`${parent}.`)));
  const rows = listRows(shown).map(([name = "", type = "", description = ""]) => {
    const target = links.get(name.slice(1, -1));
    return [name, type, target === undefined ? description : `${description} See ${target}.`];
  });
  return table(["Member", "Type", "Description"], rows);
}

/** A union's variants differ in `kind` and `body` only, so the rest is shown once. */
function renderSchema(name: string, schema: JsonSchema, printed: Printed): string {
  const [first, ...others] = schema.oneOf ?? [];
  if (first === undefined) return joinBlocks(`### ${name}`, renderMembers(name, listMembers(schema), printed));

  const variants = [first, ...others].map((variant) => {
    const title = `Kind ${code(String(variant.properties?.kind?.const))}`;
    const body = listMembers(variant).filter(({ path }) => path.startsWith("body."));
    return joinBlocks(`#### ${title}`, renderMembers(title, body, printed));
  });
  const shared = renderMembers(
    name,
    listMembers(first).filter(({ path }) => !/^(kind|body)\b/.test(path)),
    printed,
  );
  return joinBlocks(`### ${name}`, "`kind` selects one of the bodies below. All kinds have:", shared, ...variants);
}

/** The API as a page. */
export function renderApi(api: Api): string {
  const operations = listOperations(api);
  const printed: Printed = new Map();
  const link = (content: string): string =>
    isMediaType(content) ? code(content) : `[${content}](#${slugify(content)})`;
  const routes = operations.map(({ method, path, summary, description, parameters, body, response, statuses }) =>
    joinBlocks(
      `### ${summary}`,
      code(`${method} ${path}`),
      description ?? "",
      table(
        ["Parameter", "In", "Description"],
        parameters.map((parameter) => [code(parameter.name), parameter.in, parameter.description]),
      ),
      [
        ...(body === undefined ? [] : [`- Request body: ${link(body)}`]),
        ...Object.entries(statuses).map(([status, meaning]) => `- ${status} (${meaning}): ${link(response)}`),
      ].join("\n"),
    ),
  );
  return joinBlocks(
    `${banner("the routes and schemas of packages/wire")}\n# ${api.title}`,
    api.description,
    `The same API in OpenAPI 3.1: [${api.name}.openapi.json](${api.name}.openapi.json). ${api.links}`,
    "## Routes",
    ...routes,
    "## Errors",
    `Every failure has an [Error](#error) body. If it has a \`Retry-After\` header, wait that many seconds. The
[error reference](errors.md) gives each code's cause and remedy.`,
    table(
      ["Status", "Codes"],
      listErrors(api).map(({ status, codes }) => [`${status} ${STATUS_CODES[status]}`, codes]),
    ),
    "## Schemas",
    ...Object.entries(getSchemas(api)).map(([name, schema]) => renderSchema(name, schema, printed)),
  );
}
