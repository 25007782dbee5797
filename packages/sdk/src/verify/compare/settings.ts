import { getSettingName, type Program, settingsOf } from "@quorate/programs/internal";
import {
  getReadyProgram,
  type IdentifiedJob,
  listDecidingSettings,
  normalizeSetting,
} from "../../programs/rules/coverage.ts";
import { formatEngine } from "../../programs/rules/engines.ts";
import { type Failure, refused } from "../findings.ts";
import type { CertificateAccepts } from "../parse/accepts.ts";

type Settings = Readonly<Record<string, string>>;

/** Undefined if a job has the engine, arguments and settings that a reader requires. */
export function findUnmetRule({ engine, args, settings }: CertificateAccepts, job: IdentifiedJob): Failure | undefined {
  const { manifest, program } = job;
  if (engine !== undefined && engine !== formatEngine(manifest.engine)) return refused({ code: "otherEngine" });

  // Tasks add arguments of their own.
  const hasArgs = manifest.tasks === undefined && JSON.stringify(args) === JSON.stringify(program.args);
  if (args !== undefined && !hasArgs) return refused({ code: "otherArgs" });

  if (settings === undefined) return undefined;
  if (program.kind !== "ready") return refused({ code: "notReady" });

  const names = listDifferingSettings(getReadyProgram(job), settings, settingsOf(program.args));
  return names.length === 0 ? undefined : refused({ code: "otherSettings", names });
}

/** Each required setting must match, and the job may have no other that is a rule. */
function listDifferingSettings(ready: Program, required: Settings, given: Settings): readonly string[] {
  const deciding = new Map(listDecidingSettings(ready, given));

  const wrong = Object.entries(required).filter(([typed, value]) => {
    const option = ready.options.find(({ name }) => typed === name || typed === getSettingName(ready, name));
    if (option === undefined) return true;

    const { name, otherwise } = option;
    const [[, wanted] = []] = listDecidingSettings(ready, { [name]: value });
    const isRule = wanted !== undefined || deciding.has(name);
    if (isRule) return wanted !== deciding.get(name);
    return (normalizeSetting(name, value) || otherwise) !== (normalizeSetting(name, given[name]) || otherwise);
  });

  const added = [...deciding.keys()]
    .filter((name) => !Object.hasOwn(required, name))
    .map((name) => getSettingName(ready, name))
    .filter((name) => !Object.hasOwn(required, name));
  return [...wrong.map(([typed]) => typed), ...added];
}
