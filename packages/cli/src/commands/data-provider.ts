import { FatalError, isQuorateError } from "@quorate/core";
import type { Command } from "commander";
import { getDataAccess, loadDataProvider } from "../data-provider/access.ts";
import { audit } from "../data-provider/audit.ts";
import { codesCommand } from "../data-provider/codes.ts";
import { earnings } from "../data-provider/earnings.ts";
import { eraseCommand } from "../data-provider/erase.ts";
import { describeSources, describeUnconfirmed } from "../data-provider/freshness.ts";
import { importCommand } from "../data-provider/import.ts";
import { leaveQueryMarket } from "../data-provider/leave.ts";
import { describeMissingLinks, loginCommand } from "../data-provider/login.ts";
import { mappingCommand } from "../data-provider/mapping.ts";
import { checkForNewKeys, describeReplacedKeys } from "../data-provider/new-keys.ts";
import { start } from "../data-provider/run.ts";
import { buildDataProviderConfig, dataProviderFolder, readDataProviderSettings } from "../data-provider/settings.ts";
import { settleCommand } from "../data-provider/settle.ts";
import { setupCommands } from "../data-provider/setup.ts";
import { hasJoined, readMembership } from "../directory/store.ts";
import { action } from "../framework/action.ts";
import { parseDuration } from "../input/units.ts";
import { type IdentityOptions, parseIdentityDocument, withIdentityOptions } from "../query/statement-options.ts";
import { type InstallOptions, install, installCommand } from "../server/install-service.ts";
import { leaveCommand } from "../server/leave.ts";
import { stop } from "../server/running.ts";

type RegisterOptions = IdentityOptions & {
  readonly codeLife: string;
  readonly correct?: boolean;
  readonly new?: boolean;
};

/** `quorate data-provider`: answers queries about an organization's records. */
export function dataProviderCommand(command: Command): void {
  setupCommands(command);
  mappingCommand(command);
  importCommand(command);
  settleCommand(command);
  loginCommand(command);
  codesCommand(command);

  withIdentityOptions(command.command("register <reference>"))
    .description("register a person whose ID you checked, and create their enrollment code")
    .option("--code-life <duration>", "how long the code is valid", "7d")
    .option("--correct", "correct the ID details: they have a new ID, or there was a typo")
    .option("--new", "register a new person, even if an existing reference looks similar")
    .action(
      action(async (context, reference: string, options: RegisterOptions) => {
        const identity = parseIdentityDocument(options);
        const codeLifeS = parseDuration(options.codeLife, "--code-life");
        const { registerSubject } = await loadDataProvider();
        const { code, expiry, person, isNew, isEnrolled } = await registerSubject({
          ...(await getDataAccess(context)),
          reference,
          papers: identity,
          correct: options.correct,
          isNew: options.new,
          codeLifeS,
        });
        const { provider, listen } = readDataProviderSettings(context.home);
        const { host = "127.0.0.1", port = 7_500 } = (listen ?? {}) as { host?: string; port?: number };
        const url = hasJoined(context.home) ? readMembership(context).dataProviderUrl : undefined;
        const local = host === "127.0.0.1" && port !== 0 ? ` On this computer, that's http://${host}:${port}.` : "";
        context.output.result({ reference, code, expiry, person, isNew, isEnrolled }, [
          ...(isEnrolled && options.correct === true
            ? [
                "They're still enrolled. They see what changed with quorate subject record, or on the page My " +
                  "records, and accept it. They need the code only if they lost their key.",
              ]
            : []),
          ...(isNew ? [`No record names "${reference}" yet. Check it if there should be some.`] : []),
          `Code ${code}, good until ${new Date(expiry * 1_000).toISOString()}.`,
          "Give it to this person only. They enter it on your consent page, or run:",
          `quorate subject enroll ${code} --provider ${provider} --url ${url ?? "URL"}`,
          ...(url === undefined ? [`URL is where they reach your server.${local}`] : []),
        ]);
      }),
    );

  command
    .command("rename <reference> <right-one>")
    .description("correct a mistyped reference. The person's records, key and code stay")
    .action(
      action(async (context, reference: string, to: string) => {
        const { renameSubject } = await loadDataProvider();
        await renameSubject({ ...(await getDataAccess(context)), reference, to });
        context.output.result({ reference: to, before: reference }, [
          `"${reference}" is "${to}" now. Nothing changes for this person. ` +
            "Correct the reference in your own system, too.",
        ]);
      }),
    );

  eraseCommand(command);

  command
    .command("publish")
    .description("publish the dataset's new Merkle root. A running server does this automatically")
    .action(
      action(async (context) => {
        const { publishOnce } = await loadDataProvider();
        const account = await context.account(readDataProviderSettings(context.home).agentKey);
        const published = await publishOnce(buildDataProviderConfig(context), context.signal, {
          account,
          logger: context.logger,
        }).catch((error: unknown) => {
          if (!isQuorateError(error, "ALREADY_RUNNING")) throw error;
          throw new FatalError(
            "ALREADY_RUNNING",
            "Your server or another command is using your records. " +
              "A running server publishes by itself, and quorate data-provider status shows what's left.",
          );
        });
        context.output.result(
          { published },
          published.length === 0
            ? ["Nothing changed since the last publication."]
            : published.map(
                ({ dataset, root, changes, transaction }) =>
                  `${dataset}: root ${root}, ${changes} leaves changed, transaction ${transaction ?? "unknown"}`,
              ),
        );
      }),
    );

  command
    .command("start")
    .description("answer queries until Ctrl-C, with JSON logs on standard error")
    .action(action(start));
  command
    .command("stop")
    .description("stop answering queries")
    .action(action((context) => stop(context, dataProviderFolder(context.home))));
  leaveCommand(command).action(action(leaveQueryMarket));
  installCommand(command).action(
    action((context, options: InstallOptions) =>
      install(context, { name: "data-provider", key: readDataProviderSettings(context.home).agentKey }, options),
    ),
  );

  command
    .command("status")
    .description("show records, people, queries, and what needs your attention")
    .action(
      action(async (context) => {
        const { domainStatus } = await loadDataProvider();
        const settings = readDataProviderSettings(context.home);
        const { maxRecordAgeS } = settings;
        const status = await domainStatus({ ...(await getDataAccess(context)), maxRecordAgeS });
        const { datasets, subjects, enrolled, sharing, severalRecords = [], toEnrol: toEnroll, questions } = status;
        const keysReplaced = await checkForNewKeys(context, settings.offers);

        context.output.result({ ...status, ...(keysReplaced && { keysReplaced }) }, [
          ...datasets.map(({ name, records, pending }) => `${name}: ${records} records, ${pending} not published yet`),
          `${subjects} people, ${enrolled} enrolled`,
          `Queries: ${Object.entries(questions)
            .map(([phase, count]) => `${count} ${phase}`)
            .join(", ")}`,
          ...(keysReplaced ? [describeReplacedKeys(context)] : []),
          ...datasets.flatMap((dataset) => describeSources(dataset, maxRecordAgeS)),
          ...datasets.flatMap(describeUnconfirmed),
          ...describeMissingLinks(context, settings),
          ...(toEnroll.length === 0
            ? []
            : [
                "Their ID details became somebody else's, so nobody can ask about them: " +
                  `${toEnroll.join(", ")}. If that was a mistake, import the right ones with --new-papers. ` +
                  "If not, register them again and hand out the new codes.",
              ]),
          ...severalRecords.map(
            (group) =>
              `${group.join(", ")} are one person with several current records, so they get no answers. ` +
              "Import their rows together with --add-up, or give the outdated ones a last day.",
          ),
          ...sharing.map(
            (group) =>
              `${group.join(", ")} enrolled with the same nullifier key, so their records share one budget. ` +
              "Register all but one of them again and hand out the new codes.",
          ),
        ]);
      }),
    );

  command
    .command("earnings")
    .description("show what you earned and paid, by week")
    .option("--csv <file>", "also write the table as CSV")
    .action(action(earnings));

  command
    .command("audit")
    .description("list who asked what, who saw a record, who agreed, and how it ended")
    .option("--subject <reference>", "only entries about this person")
    .option("--since <date>", "only entries since this day, YYYY-MM-DD")
    .action(action(audit));
}
