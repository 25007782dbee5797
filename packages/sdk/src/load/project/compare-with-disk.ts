// Compares what a local run looked for with the project on disk. This is what keeps a missing file from changing a
// result in silence.
import { join, resolve } from "node:path";
import { decodeName, type TraceEvent } from "@quorate/sandbox/internal/project";
import type { MapTask } from "../../programs/tasks/package-tasks.ts";
import type { OptionSpelling } from "../types.ts";
import type { Findings, SeenRun } from "./check-run.ts";
import type { CollectedProject } from "./collect-project.ts";
import { describeGap, describeStops, formatNames, isStop } from "./describe-gaps.ts";
import { isInside } from "./disk.ts";
import { findFileDoubts, findShellDoubts, isDoubtful } from "./find-doubts.ts";
import { findGaps, type Gap } from "./find-gaps.ts";
import { findMisplaced } from "./find-misplaced.ts";
import { type Layout, toSandboxPath } from "./layout.ts";
import { findFilesOfOtherTasks } from "./other-tasks.ts";
import { SentFiles } from "./sent-files.ts";

type Call = { readonly spelling: OptionSpelling; readonly tasks: readonly MapTask[] | undefined };

export function compareWithDisk(seen: SeenRun, project: CollectedProject, { spelling, tasks = [] }: Call): Findings {
  const { layout } = project;
  const { errors, result } = seen;
  const sent = new SentFiles(project);
  const events = layout.language === "other" ? seen.events.flatMap((event) => sent.fromRoot(event)) : seen.events;
  const opened = (result.openedFiles ?? []).map((name) => resolve(layout.cwd, decodeName(name)));

  const written = seen.written.map((name) => join(layout.top, name));
  const gaps = [
    ...findGaps(project, sent, events, written),
    ...findMisplaced(layout, sent, { events, opened, errors }),
  ];

  // A second run can't add files to a package's folder that has another path in the sandbox.
  const moved = [...project.mounts].filter(([mount, folder]) => mount !== toSandboxPath(layout, folder));
  const isMoved = ({ path }: Gap): boolean => moved.some(([, folder]) => isInside(folder, resolve(path)));
  const doubtful = gaps.filter((gap) => isDoubtful(gap, layout) && !isMoved(gap));
  const needsWarning = (gap: Gap): boolean =>
    !doubtful.includes(gap) && !isStop(gap) && (gap.kind !== "listed" || isMoved(gap));

  // SQL lists its folder to make tables, and names one that is missing.
  const lacked = seen.pkg.manifest.program.startsWith("sqlite-") ? [] : findFileDoubts(doubtful, layout, spelling);

  const stops = gaps.filter(isStop);
  // As a script, it might look for other files.
  const hints = gaps.filter(({ kind }) => kind === "asScript").flatMap((gap) => describeGap(gap, errors, spelling));
  return {
    stops: stops.length === 0 ? [] : [...hints, ...describeStops(stops, spelling)],
    files: stops.flatMap(({ kind, path }) => (kind === "unsent" ? path : [])),
    doubts: [...lacked, ...findShellDoubts(project, seen.pkg, spelling)],
    warnings: [
      ...gaps.filter(needsWarning).flatMap((gap) => describeGap(gap, errors, spelling)),
      ...describeOtherTasks(layout, sent, tasks, { events, opened }),
    ],
  };
}

function describeOtherTasks(
  layout: Layout,
  sent: SentFiles,
  tasks: readonly MapTask[],
  { events, opened }: { readonly events: readonly TraceEvent[]; readonly opened: readonly string[] },
): readonly string[] {
  const missed = events.flatMap((event) => (event[0] === "missed" ? (sent.toLocal(event[1]) ?? []) : []));
  const names = findFilesOfOtherTasks(layout, sent, tasks, [...missed, ...opened]).map((path) => sent.show(path));

  if (names.length === 0) return [];
  return [`Only a few tasks were tried. The others won't find ${formatNames(names)}, which you aren't sending.`];
}
