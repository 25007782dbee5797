import { type Block, FatalError, isQuorateError, ownFiles, shareFile, utf8 } from "@quorate/core/internal";
import { checkProjectRun } from "@quorate/sdk/internal/node";
import {
  fetchOrderProgram,
  MAX_ORDER_RESULT_BYTES,
  type OrderProgram,
  publishOrderProgram,
  toOrderProgram,
  withOrderInput,
} from "@quorate/sdk/internal/orders";
import { bytesToHex, stringify } from "viem";
import { showSending } from "../chain/show-waits.ts";
import type { Context } from "../framework/context.ts";
import { omitUndefined } from "../framework/omit-undefined.ts";
import { getRelayClient } from "../network/relay-client.ts";
import { type LoadHooks, loadPackage } from "../package/load-package.ts";
import type { PackageOptions } from "../package/package-options.ts";
import { checkStartup, reportVersions, tryProgram } from "../package/preview.ts";
import { decodeResult, type InputOptions, parseInput } from "./abi-options.ts";
import { requireJobOrders } from "./job-orders.ts";

type ProgramOptions = PackageOptions & { readonly shared?: readonly string[] };

/** `quorate order try`. */
export async function tryOrderProgram(
  context: Context,
  path: string,
  options: ProgramOptions & InputOptions & { readonly returns?: string },
): Promise<void> {
  const input = parseInput(options);
  const { program } = await loadOrderProgram(context, path, options);
  const { output, usage, diagnostics } = await tryProgram(withOrderInput(program, input), context);
  if (diagnostics !== "") context.output.step(`not part of the result:\n${diagnostics.trimEnd()}`);
  const share = Math.ceil((100 * usage.fuel) / program.package.manifest.limits.fuel);
  context.output.step(`ok: ${output.length} bytes, ${Math.round(usage.elapsedMs)} ms, ${share}% of its fuel`);
  const result = bytesToHex(output);
  const values = options.returns === undefined ? undefined : stringify(decodeResult(options.returns, output));
  context.output.result({ programId: program.id, result, ...(values && { values: JSON.parse(values) }) }, [
    values ?? result,
  ]);
}

/** `quorate order publish`. */
export async function publishProgram(
  context: Context,
  path: string,
  options: ProgramOptions & { readonly again?: boolean },
): Promise<void> {
  const { output, signal } = context;
  const jobOrders = requireJobOrders(context);
  const { program, blocks } = await loadOrderProgram(context, path, options, { isPublic: true });
  // It may fail on this input, which is valid JSON so that a SyntaxError can only be the program's own.
  const pkg = withOrderInput(program, utf8("0"));
  const result = await checkStartup(pkg, signal);
  if (result !== undefined) checkProjectRun({ pkg, result });
  for (const { cid, bytes } of blocks) {
    const { accepted, failed } = await getRelayClient(context).putBlock(cid, bytes, { signal });
    if (accepted.length === 0) throw failed[0]?.error;
  }
  const isNew = options.again === true || !(await isPublished(context, program));
  if (isNew) {
    const client = await context.signer();
    const { confirmations } = context.network().network;
    showSending(context, "publishing the program, for everyone to read");
    await context.sending(() => publishOrderProgram(client, { jobOrders, program, signal, confirmations }));
  }
  output.step(isNew ? "published" : "it's already published");
  output.result({ programId: program.id, jobOrders, isNew }, [program.id]);
}

async function isPublished(context: Context, { id }: OrderProgram): Promise<boolean> {
  try {
    const parameters = { jobOrders: requireJobOrders(context), programId: id, signal: context.signal };
    await fetchOrderProgram(await context.reader(), parameters);
    return true;
  } catch (error) {
    if (isQuorateError(error, "ORDER_PROGRAM_UNAVAILABLE")) return false;
    throw error;
  }
}

/** Loads a program, with the blocks of the files that `--shared` names. */
async function loadOrderProgram(
  context: Context,
  path: string,
  options: ProgramOptions,
  hooks?: LoadHooks,
): Promise<{ readonly program: OrderProgram; readonly blocks: readonly Block[] }> {
  const { runtime, data, arg, env, wallTime, memory, fuel, output = String(MAX_ORDER_RESULT_BYTES) } = options;
  const chosen = omitUndefined({ runtime, data, arg, env, wallTime, memory, fuel, output });
  const pkg = await loadPackage(path, chosen, context.home, false, hooks);
  if (pkg.sends !== undefined) context.output.step(pkg.sends);
  for (const text of pkg.notes ?? []) context.output.warn(text);
  reportVersions({ pkg }, context.output);

  const { manifest, files } = pkg;
  const large = (options.shared ?? []).map((name) => {
    const bytes = files.get(name);
    if (bytes !== undefined) return { name, ...shareFile(bytes) };
    const names = ownFiles(pkg).join(", ");
    throw new FatalError("USAGE_FILE", `--shared ${name} isn't one of the program's files: ${names}.`);
  });
  const shared = { ...manifest.shared, ...Object.fromEntries(large.map((file) => [file.name, file.shared])) };
  const program = toOrderProgram({ manifest: large.length === 0 ? manifest : { ...manifest, shared }, files });
  return { program, blocks: large.flatMap(({ blocks }) => blocks) };
}
