import { engineOf, FatalError, shellWord, utf8 } from "@quorate/core/internal";
import { getSettingName, newestPrograms, type Program, type ProgramDescription } from "@quorate/programs/internal";
import type { PublishedProgram } from "@quorate/sdk/internal";
import type { Command } from "commander";
import { isAddressEqual } from "viem";
import { action } from "../framework/action.ts";
import type { Context } from "../framework/context.ts";
import { findAnyProgram, listAddedPrograms, removeProgram, saveProgram } from "../package/added-programs.ts";

/** `quorate program`: ready programs and programs published by others. */
export function programCommand(command: Command): void {
  command
    .command("list")
    .description("list ready programs, and the ones you added")
    .action(
      action(async ({ output, home }) => {
        const own = await listAddedPrograms(home);
        const width = Math.max(...[...newestPrograms, ...own].map(({ name }) => name.length));
        output.result({ programs: [...newestPrograms, ...own].map(toJsonView) }, [
          ...newestPrograms.map(
            ({ name, title, version, maxLines = 0 }) =>
              `${name.padEnd(width)}  ${title} ${version}, up to ${formatLines(maxLines)}`,
          ),
          ...own.map(({ name, title, version, author }) => `${name.padEnd(width)}  ${title} ${version}, by ${author}`),
          "",
          "What one does and what it needs: quorate program show NAME",
        ]);
      }),
    );

  command
    .command("show <program>")
    .description("show what a program does, what it needs, and an example")
    .option("--source", "print the program's source")
    .action(
      action(async ({ output, home }, name: string, options: { readonly source?: boolean }) => {
        const program = await findAnyProgram(home, name);
        if (program === undefined) {
          throw new FatalError("USAGE_PROGRAM", `You have no program ${name}. See: quorate program list`);
        }
        if (options.source !== true) {
          output.result(toJsonView(program), describe(program));
          return;
        }
        const source = await program.source();
        if (output.json) output.result({ ...toJsonView(program), source }, []);
        else output.raw(utf8(source));
      }),
    );

  command
    .command("publish <file> <description>")
    .description("publish a JavaScript program for others, signed with your key")
    .addHelpText("after", "\nThe description is JSON, as quorate program show draw --json prints it.")
    .action(
      action(async (context, file: string, description: string) => {
        const { readJsonFile, readTextFile } = await import("../input/json-file.ts");
        const { publishProgram, signProgram } = await import("../package/published-programs.ts");
        const { getRelayClient } = await import("../network/relay-client.ts");
        if (engineOf(file) !== "quickjs")
          throw new FatalError(
            "USAGE_PROGRAM",
            `${file} can't be published: only JavaScript can, in a file that ends in .js.`,
          );
        // What `program show --json` adds to a description.
        const {
          sha256: _,
          author: __,
          ...about
        } = readJsonFile(description, "description") as ProgramDescription & Record<"sha256" | "author", unknown>;
        const source = readTextFile(file, "program");
        const signer = await context.messageSigner();
        const program = await signProgram(about, source, signer);
        await saveProgram(context.home, program);
        const relays = await publishProgram(getRelayClient(context), program, signer, { signal: context.signal });
        const { name, version, author } = program;
        context.output.result({ ...toJsonView(program), relays }, [
          `${name}@${version} is published, SHA-256 ${program.sha256}. ` +
            "Relays keep it for 45 days, so publish it again before then.",
          `Others get it with: quorate program add ${name}@${version} --author ${author}`,
        ]);
      }),
    );

  command
    .command("add <program>")
    .description("add a program that someone published, by name or file")
    .option("--author <address>", "add it only if this account signed it")
    .action(
      action(async (context, text: string, options: { readonly author?: string }) => {
        const program = await findPublished(context, text, options.author);
        await saveProgram(context.home, program);
        context.output.result(toJsonView(program), [
          ...describe(program),
          `It's by ${program.author}. Nobody has reviewed it. ` +
            `Read it with quorate program show ${program.name} --source`,
        ]);
      }),
    );

  command
    .command("remove <program>")
    .description("remove a program you added")
    .action(
      action(async ({ home, output }, text: string) => {
        const program = await removeProgram(home, text);
        output.result({ program }, [`${program} is gone.`]);
      }),
    );
}

/** Resolves the argument to exactly one program, from a file or by name from the relays. */
async function findPublished(context: Context, text: string, author: string | undefined): Promise<PublishedProgram> {
  const { findPrograms, PROGRAM_NAME, readProgram } = await import("../package/published-programs.ts");
  const { getRelayClient } = await import("../network/relay-client.ts");
  const { parseAddress } = await import("../input/units.ts");
  const wanted = author === undefined ? undefined : parseAddress(author, "--author");
  const isWanted = (program: PublishedProgram): boolean =>
    wanted === undefined || isAddressEqual(program.author, wanted);
  const [, name = "", version] = /^([^@]*)(?:@([\d.]*))?$/.exec(text) ?? [];
  if (!PROGRAM_NAME.test(name)) {
    const { readTextFile } = await import("../input/json-file.ts");
    const program = await readProgram(readTextFile(text, "program"));
    if (isWanted(program)) return program;
    throw new FatalError("USAGE_PROGRAM", `${text} is by ${program.author}, not by ${wanted}. It wasn't added.`);
  }
  const found = (await findPrograms(getRelayClient(context), name, { signal: context.signal })).filter(
    (program) => (version === undefined || program.version === version) && isWanted(program),
  );
  const [newest] = found;
  if (newest === undefined) {
    throw new FatalError(
      "USAGE_PROGRAM",
      `The relays have no program ${text}. Ask its author to publish it again, or for its file.`,
    );
  }
  if (
    found.some(
      (program) =>
        program.author !== newest.author || (program.version === newest.version && program.sha256 !== newest.sha256),
    )
  ) {
    const choices = found.map((program) => `${program.name}@${program.version} by ${program.author}`).join("; ");
    throw new FatalError(
      "USAGE_PROGRAM",
      `Several programs have that name: ${choices}. Say whose you mean with --author.`,
    );
  }
  return newest;
}

function toJsonView(program: Program | PublishedProgram): Omit<Program, "source"> {
  const { source: _source, ...known } = program;
  if (!("file" in known)) return known;
  const { file: _file, ...rest } = known;
  return rest;
}

function describe(program: Program | PublishedProgram): readonly string[] {
  const { name, version, title, about, columns, options, example, sha256, maxLines } = program;
  const set = Object.entries(example.options).map(
    ([option, value]) => `${getSettingName(program, option)}=${shellWord(value)}`,
  );
  const settings = set.length === 0 ? "" : ` --set ${set.join(" ")}`;
  return [
    // Anyone can use the title of a ready program.
    "author" in program ? `${title} ${version}, by ${program.author}` : `${title} ${version}`,
    "",
    about,
    ...(name === "stv" && version === "1.1"
      ? ["For a new election, use the newest version, which no ballot can stop: quorate program show stv"]
      : []),
    ...(name === "reward-root" && version === "1.2"
      ? ["For the trees of merkletreejs and Uniswap, or a file of all proofs: quorate program show reward-root@1.3"]
      : []),
    "",
    "Columns of your table, saved as CSV:",
    ...columns.map((column) => `  ${column.name}: ${column.about}${column.isOptional ? " Optional." : ""}`),
    ...(maxLines === undefined ? [] : [`It can have up to ${formatLines(maxLines)}.`]),
    "",
    "Settings:",
    ...options.map(({ name, about, otherwise, comesLater }) => {
      const unless = comesLater === undefined ? otherwise : "a beacon round after your list was locked";
      const shown = getSettingName(program, name);
      return `  ${shown}: ${about}${unless === undefined ? "" : ` If you leave it out: ${unless}.`}`;
    }),
    "",
    `Example of ${example.file}:`,
    ...example.text
      .trimEnd()
      .split("\n")
      .map((line) => `  ${line}`),
    "",
    "Try it here, for free:",
    `  quorate job preview ${name} --data ${shellWord(example.file)}${settings}`,
    "",
    `SHA-256 of the program: ${sha256}`,
  ];
}

function formatLines(count: number): string {
  return `${count.toLocaleString("en-US")} lines`;
}
