import { argumentsOf } from "@quorate/programs";
import { getFormatOptions } from "@quorate/sdk/internal";
import { encodeLinkFile, isDraw, type OpenedLink } from "@quorate/sdk/internal/links";
import type { RequestDraft } from "../draft.ts";

/** What a form takes from the link that its result is for. */
export function bindLink(opened: OpenedLink): Partial<RequestDraft> {
  const { program, name, settings, mapping, keepLines, skipLines } = opened.announcement;
  const reading = {
    ...getFormatOptions({ mapping }),
    ...(keepLines && { keepLines }),
    ...(skipLines && { skipLines }),
  };

  return {
    link: { hash: opened.link.hash, file: encodeLinkFile({ ...opened, results: [] }), mapping, reading },
    args: argumentsOf(settings).join("\n"),
    label: name,
    reading,
    drawName: isDraw(program) ? name : undefined,
  };
}
