import type { MalformedData } from "../findings.ts";
import type { Texts } from "./texts.ts";

/** Why a text isn't a certificate. */
export const malformedWording: Texts<MalformedData> = {
  webPage: "This isn't a certificate of a result: it is a web page, so its address may be wrong.",
  notJson: "This isn't a certificate of a result: it isn't a certificate file or a link to one.",
  severalLinks: "This text has several links. Paste only one.",
  otherType: "This isn't a certificate of a result: it is something else.",
  newerVersion: "This program doesn't know the certificate's version. Update, and try again.",
  tooNewForVersion: "This certificate is damaged or was edited. It has fields that its version doesn't have.",
  impossibleRequest: ({ detail }) =>
    `This certificate is damaged or was edited. No job can have its request. ${detail}`,
  invalidFields: ({ fields }) =>
    fields.length === 0
      ? "This certificate is damaged or was edited. It has an unknown field."
      : `This certificate is damaged or was edited. These fields are invalid: ${fields.join(", ")}.`,
};
