// The generated pages of docs/reference.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Validator } from "@seriousme/openapi-schema-validator";
import { createProgram } from "../../packages/cli/src/program.ts";
import { replaceSection } from "../check-figures.ts";
import { keepFiles, prettyJson } from "../lib/check.ts";
import { root } from "../lib/workspace.ts";
import { describeDataProviderApi, describeRelayApi } from "./apis.ts";
import { renderSdkCalls } from "./calls.ts";
import { renderPresets } from "./chains.ts";
import { renderCli } from "./cli.ts";
import { readContracts, renderContracts } from "./contracts.ts";
import { renderApi, toOpenApi } from "./http.ts";
import { renderSettings } from "./settings.ts";

const CHAINS_PAGE = "docs/reference/chains.md";

/** Reports the references that are out of date or invalid. With `write`, it updates them first. */
export async function checkReferences(write: boolean): Promise<readonly string[]> {
  const findings: string[] = [];
  const files: Record<string, string> = {
    [CHAINS_PAGE]: replaceSection(readFileSync(join(root, CHAINS_PAGE), "utf8"), "presets", renderPresets()),
    "docs/reference/cli.md": renderCli(await createProgram(() => {})),
    "docs/reference/contracts.md": renderContracts(readContracts()),
    "docs/reference/sdk-calls.md": renderSdkCalls(),
    "docs/reference/settings.md": renderSettings(),
  };
  for (const api of [describeRelayApi(), describeDataProviderApi()]) {
    const [file, json] = [`docs/reference/${api.name}.openapi.json`, prettyJson(toOpenApi(api))];
    const validator = new Validator();
    const { valid, errors } = await validator.validate(JSON.parse(json));
    if (!valid) findings.push(`${file} isn't valid OpenAPI: ${JSON.stringify(errors)}`);
    files[file] = json;
    files[`docs/reference/${api.name}.md`] = renderApi(api);
  }
  return [...findings, ...keepFiles(files, write, "npm run docs -- --write")];
}
