import type { Caveat, CaveatData } from "../findings.ts";
import type { PlainCaveats } from "../wording/caveats.ts";
import { type CaveatWords, getText } from "../wording/texts.ts";
import type { CertificateWording } from "../wording/wording.ts";
import { describeDoubts } from "./describe-draw.ts";
import { describeLateRules, describeNewColumns } from "./describe-late-rules.ts";
import { describeHoldersDoubts, describeOriginProblem } from "./describe-origins.ts";

/** The codes that are a category of their own. */
type OwnId =
  | "programHidden"
  | "programUnidentified"
  | "programCustom"
  | "hiddenFiles"
  | "otherCode"
  | "environment"
  | "dataHidden"
  | "oldVersion"
  | "originUnchecked"
  | "draw"
  | "drawAccount"
  | "panelUnknown"
  | "providersUnknown"
  | "knownDissent"
  | "notRunAgain";

/** Something that a check couldn't establish, and that a reader has to know before relying on the result. */
export type CertificateCaveat = CaveatWords & {
  /** Its category. Programs switch on it, so the list is fixed. */
  readonly id: OwnId | "typedChoice" | "originPartial";
  /** A finer distinction within the category, if there is one. Later versions may add values. */
  readonly reason?: string;
};

type Category = Pick<CertificateCaveat, "id" | "reason">;

const CATEGORIES: Readonly<Record<Exclude<keyof CaveatData, OwnId>, Category>> = {
  dataAsCode: { id: "otherCode", reason: "dataAsCode" },
  otherEngine: { id: "oldVersion", reason: "otherEngine" },
  rulesUnconfirmed: { id: "typedChoice", reason: "rulesUnconfirmed" },
  anyAccount: { id: "typedChoice", reason: "anyAccount" },
  tableGuessed: { id: "typedChoice", reason: "tableGuessed" },
  tableChosen: { id: "typedChoice", reason: "tableChosen" },
  tableTotals: { id: "typedChoice", reason: "tableTotals" },
  tableAmbiguous: { id: "typedChoice", reason: "tableAmbiguous" },
  tableUnsafe: { id: "typedChoice", reason: "tableUnsafe" },
  tableRows: { id: "typedChoice", reason: "tableRows" },
  privateFilter: { id: "typedChoice", reason: "tableRows" },
  otherColumns: { id: "typedChoice", reason: "otherColumns" },
  lateRules: { id: "typedChoice", reason: "lateRules" },
  newColumns: { id: "typedChoice", reason: "newColumns" },
  otherFiles: { id: "originPartial" },
  holders: { id: "originPartial" },
  openRecipe: { id: "originPartial", reason: "originUnconfirmed" },
  openFiles: { id: "originPartial", reason: "originUnconfirmed" },
  drawDate: { id: "drawAccount", reason: "drawDate" },
  otherDraws: { id: "drawAccount", reason: "otherDraws" },
  seenLate: { id: "drawAccount", reason: "seenLate" },
  unseen: { id: "drawAccount", reason: "unseen" },
};

/** @param drawWords What the check says of the draw, which explains its caveat. */
export function describeCaveat(caveat: Caveat, wording: CertificateWording, drawWords = ""): CertificateCaveat {
  const category: Category = Reflect.get(CATEGORIES, caveat.code) ?? { id: caveat.code as OwnId };
  return { ...category, ...getWords(caveat, wording, drawWords) };
}

function getWords(caveat: Caveat, wording: CertificateWording, drawWords: string): CaveatWords {
  const { caveats, topics, draw, origin } = wording;
  switch (caveat.code) {
    case "programUnidentified":
      return caveats.programUnidentified(wording.alterations[caveat.alteration]);
    case "rulesUnconfirmed": {
      const settings = caveat.settings === undefined ? "" : ` (${caveat.settings.join(", ")})`;
      const names = caveat.topics.map((topic) => topics[topic] + (topic === "settings" ? settings : ""));
      return caveats.rulesUnconfirmed(new Intl.ListFormat(wording.locale).format(names));
    }
    case "originUnchecked": {
      const toWords = caveat.needsHolders ? caveats.holdersUnchecked : caveats.originUnchecked;
      return toWords(describeOriginProblem(caveat.problem, origin));
    }
    case "lateRules":
      return caveats.lateRules(describeLateRules(caveat.rules, wording.tables));
    case "newColumns":
      return caveats.newColumns(describeNewColumns(caveat.columns, wording.tables));
    case "holders":
      return caveats.holders(describeHoldersDoubts(caveat.doubts, origin));
    case "draw": {
      const label = caveat.doubts.includes("typed") ? draw.typedLabel : draw.unprovenLabel;
      return { label, clause: describeDoubts(caveat, wording), words: drawWords };
    }
    default:
      return getText<PlainCaveats, CaveatWords>(caveats, caveat);
  }
}
