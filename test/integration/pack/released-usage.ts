// The routes and errors that scripts and clients rely on, read from a checkout's generated references.
import { readFileSync } from "node:fs";
import { join } from "node:path";

const readReference = (checkout: string, file: string): string =>
  readFileSync(join(checkout, "docs/reference", file), "utf8");

export function listErrorCodes(checkout: string): readonly string[] {
  return readReference(checkout, "errors.md").match(/(?<=^\| `)[A-Z0-9_]+(?=`)/gm) ?? [];
}

/** Lists the path to everything that the HTTP APIs name: routes, parameters, statuses, members and their types. */
export function listRouteParts(checkout: string): readonly string[] {
  const parts = ["relay", "data-provider"].flatMap((name) => {
    const { paths, components } = JSON.parse(readReference(checkout, `${name}-api.openapi.json`));
    return listPaths({ paths, components }, name);
  });
  return [...new Set(parts)];
}

function listPaths(value: unknown, path: string): readonly string[] {
  if (Array.isArray(value)) return value.flatMap((item) => listPaths(item, path));
  if (typeof value === "object" && value !== null)
    return [path, ...Object.entries(value).flatMap(([key, item]) => listPaths(item, `${path} ${key}`))];

  // Descriptions and limits may change.
  return / (name|type|const|enum)$/.test(path) ? [`${path} ${value}`] : [];
}
