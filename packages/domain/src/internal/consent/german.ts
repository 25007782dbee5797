import type { Words } from "./words.ts";

/** The consent page in German. */
export const german: Words = {
  locale: "de",
  labels: {
    startTitle: "Jemand hat eine Frage zu Ihnen",
    codeTitle: "Geben Sie Ihren Code ein",
    shareYes: "Dürfen wir mit Ja antworten?",
    shareNo: "Dürfen wir mit Nein antworten?",
    question: "Trifft das auf Sie zu?",
    asker: "Gefragt von (nicht von uns geprüft)",
    unnamed: "Kein Name angegeben",
    record: "Ihr Eintrag, den wir nicht weitergeben",
    code: "Ihr Code",
    remember: "Auf meinem Gerät angemeldet bleiben",
    identifier: "In die Anfrage gehört Ihre",
    signedInAs: "Angemeldet als",
    sentName: "Wir geben auch Ihren Namen weiter, wie er bei uns steht",
    privacy: "Datenschutz",
    contact: "Kontakt",
    signIn: "Anmelden",
    useCode: "Ich habe einen Code",
    next: "Weiter",
    agree: "Ich willige ein",
    decline: "Ablehnen",
    switchAccount: "Konto wechseln",
    signOut: "Abmelden",
    moreTime: "Ich brauche mehr Zeit",
    retry: "Erneut versuchen",
    backTo: "Zurück zu",
  },
  sentences: {
    seeFirst: "Sie sehen die Antwort zuerst. Wir geben ein Ja oder Nein weiter, und nur mit Ihrer Einwilligung.",
    checkAddress: "Geben Sie Ihr Passwort nur ein, wenn Ihr Browser unsere gewohnte Adresse zeigt.",
    getCode: "Einen Code bekommen Sie bei uns. Geben Sie ihn nie weiter. Er gilt einmal.",
    ownKey:
      "Mit einem eigenen Schlüssel können Sie stattdessen die Adresse dieser Seite in der Quorate-App Ihres Vertrauens einfügen. Geben Sie den Schlüssel nie hier ein.",
    recordChanged: "Ihr Eintrag hat sich gerade geändert, daher wurde nichts gesendet. Bitte prüfen Sie ihn erneut.",
    unsent: "Ihr „Ich willige ein“ blieb ohne Wirkung, daher wurde nichts gesendet.",
    signedOut: "Sie sind von dieser Seite abgemeldet, damit niemand sonst Ihre Daten sieht.",
    ifAgreed:
      "Falls Sie schon eingewilligt haben, ist Ihre Einwilligung gesendet oder unterwegs. Stellen Sie keinen neuen Antrag, sondern fragen Sie dort nach dem Ergebnis.",
    idleSoon: "Sind Sie noch da? Wir melden Sie in 30 Sekunden ab.",
    idleLimit: "Nach zwei Minuten auf dieser Seite melden wir Sie ab.",
    closingIn: "Vorsicht: Die Fragen grenzen Ihren genauen Wert ein.",
    together: "Wer alle Ihre Antworten kennt, weiß dann:",
    alsoSent:
      "Wir bestätigen damit auch Ihre Ausweisdaten und senden eine Nummer mit, die in all unseren Antworten für Sie steht.",
    forever:
      "Willigen Sie nur ein, wenn Ihr Eintrag stimmt. Die Antwort lässt sich jedem beweisen und nicht zurücknehmen.",
    noReason: "Wenn Sie ablehnen, endet die Anfrage. Den Grund geben wir nicht weiter.",
    stillSignedIn: "Sie sind noch mit Ihrem Konto angemeldet.",
    signOutHere: "Wenn auch andere dieses Gerät nutzen, melden Sie sich ab, bevor Sie gehen.",
    signOutTab: "Die Abmeldung öffnet einen neuen Tab. Kehren Sie danach zu diesem zurück.",
    signOutElsewhere:
      "Von hier aus können wir Sie nicht abmelden. Wenn auch andere dieses Gerät nutzen, melden Sie sich auf der Seite Ihres Kontos ab, oder löschen Sie die Cookies dieses Browsers.",
  },
  loginProblems: {
    setup:
      "Unsere Anmeldung ist nicht richtig eingerichtet. An Ihrem Konto liegt es nicht. Bitte sagen Sie uns Bescheid, und lassen Sie sich einen Code geben.",
    stale:
      "Sie müssen sich für jede Frage neu anmelden, aber eine frühere Anmeldung wurde übernommen. Melden Sie sich von Ihrem Konto bei uns ab, und versuchen Sie es erneut.",
    slow: "Die Anmeldung hat zu lange gedauert. Bitte melden Sie sich erneut an.",
    other: "Die Anmeldung hat nicht geklappt. Versuchen Sie es erneut, oder wenden Sie sich an uns.",
  },
  codeProblems: {
    codeMalformed: "Ein Code hat 16 Buchstaben und Ziffern. Vergleichen Sie ihn mit dem, den Sie von uns haben.",
    codeUnknown:
      "Dieser Code ist falsch, verbraucht oder abgelaufen. Prüfen Sie ihn, oder bitten Sie uns um einen neuen.",
    codeNoIdentity: "Uns fehlen Ihre Ausweisdaten. Bitten Sie uns, sie zu ergänzen.",
    codeOtherPerson:
      "Die Angaben in der Anfrage passen nicht zu diesem Code. Lassen Sie dort Name, Geburtsdatum und Nummer prüfen.",
  },
  obstacles: {
    unknownLogin: ["Zu diesem Konto haben wir keine Einträge", "Wechseln Sie das Konto, oder wenden Sie sich an uns."],
    noIdentity: [
      "Uns fehlen Ihre Ausweisdaten",
      "Wir können nicht prüfen, ob Sie gemeint sind. Bitten Sie uns, die Daten zu ergänzen.",
    ],
    otherPerson: [
      "Diese Frage passt nicht zu Ihrem Konto",
      "Name, Geburtsdatum oder Nummer in der Anfrage weichen von unseren Daten ab. Prüfen Sie, ob Sie mit Ihrem eigenen Konto angemeldet sind. Falls ja, müssen die Angaben dort oder bei uns korrigiert werden.",
    ],
    noRecord: [
      "Dazu haben wir keinen gültigen Eintrag",
      "Vielleicht ist Ihrer abgelaufen. Falls das nicht stimmt, wenden Sie sich an uns.",
    ],
    severalRecords: [
      "Wir haben mehrere Einträge zu Ihnen",
      "Vielleicht haben Sie mehrere Jobs, und eine Antwort zu nur einem könnte falsch sein. Bitten Sie uns, sie zusammenzurechnen.",
    ],
    jobsOpen: [
      "Wir wissen noch nicht, welche Jobs Sie haben",
      "Mehrere Arbeitgeber führen Sie. Solange offen ist, ob Sie gewechselt haben oder mehrere Jobs haben, könnte eine Antwort falsch sein. Sagen Sie uns, was zutrifft, oder versuchen Sie es nach der nächsten Abrechnung erneut.",
    ],
    jobOutdated: [
      "Zu einem Ihrer Jobs fehlt uns das aktuelle Gehalt",
      "Ohne diese Angabe könnte eine Antwort falsch sein. Sagen Sie uns, ob dieser Job beendet ist, oder versuchen Sie es nach der nächsten Abrechnung erneut.",
    ],
    recordHeldBack: [
      "Wir müssen Ihren Eintrag erst prüfen",
      "In den Angaben eines Arbeitgebers zu Ihnen ist etwas unklar, sodass eine Antwort falsch sein könnte. Bitte melden Sie sich bei uns.",
    ],
    notAddable: [
      "Wir haben mehrere Einträge zu Ihnen",
      "Sie lassen sich nicht zusammenrechnen, und eine Antwort zu nur einem könnte falsch sein.",
    ],
    thresholdLimit: [
      "Diese Stelle hat zu viele verschiedene Fragen gestellt",
      "Weitere Antworten könnten Ihren genauen Wert verraten. Deshalb beantworten wir diese Frage nicht.",
    ],
    budgetSpent: [
      "Ihr Eintrag hat sein Antwortlimit erreicht",
      "Das Limit erschwert es, Ihre Werte zu erraten. Es wird Anfang Januar erneuert. Wenden Sie sich an uns, wenn Sie nicht warten können.",
    ],
  },
  endings: {
    sending: [
      "Ihre Einwilligung wird gesendet",
      "Das kann einige Minuten dauern. Wir senden sie auch, wenn Sie diese Seite schließen, sofern sich Ihr Eintrag nicht vorher ändert.",
    ],
    delayed: [
      "Ihre Einwilligung ist noch nicht gesendet",
      "Wir versuchen es weiter, bis die Anfrage abläuft, auch wenn Sie diese Seite schließen.",
    ],
    sent: ["Ihre Einwilligung wurde gesendet", "Die Antwort kann jetzt abgerufen werden."],
    declined: ["Sie haben abgelehnt", "Wir haben das weitergegeben, ohne einen Grund zu nennen."],
    ended: [
      "Dieser Link gilt nicht mehr",
      "Er ist verbraucht, abgelaufen oder unvollständig. Wenn Sie noch einwilligen möchten, bitten Sie den Absender um einen neuen.",
    ],
    refused: [
      "Dieser Stelle antworten wir nicht",
      "Sie steht nicht auf unserer Liste, oder ihre Software ist zu alt, um sich auszuweisen. Wir geben ihr keine Auskunft.",
    ],
    lost: [
      "Wir konnten Ihre Anmeldung nicht abschließen",
      "Erlauben Sie Cookies für diese Seite, und öffnen Sie den Link in diesem Browser erneut.",
    ],
    failed: [
      "Das hat nicht geklappt",
      "Wir können das gerade nicht bearbeiten. Versuchen Sie es in einer Minute erneut.",
    ],
  },
  names: new Map([
    ["income", "Einkommen"],
    ["annual income", "Jahreseinkommen"],
    ["credit file", "Kreditakte"],
    ["credit score", "Bonitätswert"],
    ["debt service", "Schuldendienst"],
    ["tax number", "Steuernummer"],
    ["passport number", "Passnummer"],
  ]),
  phrases: {
    relations: (name, first, second) => ({
      "at-least": `${name} beträgt mindestens ${first}`,
      "at-most": `${name} beträgt höchstens ${first}`,
      "less-than": `${name} beträgt weniger als ${first}`,
      "greater-than": `${name} beträgt mehr als ${first}`,
      equal: `${name} beträgt genau ${first}`,
      "not-equal": `${name} beträgt nicht genau ${first}`,
      between: `${name} beträgt mindestens ${first} und höchstens ${second}`,
      outside: `${name} beträgt weniger als ${first} oder mehr als ${second}`,
    }),
    asOf: (claim, day) => `${claim}, Stand ${day}`,
    anyValue: (name) => `${name} kann jeden Wert haben`,
    and: (first, second) => `${first} und ${second}`,
    or: (first, second) => `${first}, oder ${second}`,
    plus: (first, second) => `${first} plus ${second}`,
    percentOf: (percent, base) => `${percent} % von „${base}“`,
    allOf: (_, rules) => rules,
    someOf: (scorecard, needed, rules) => `${scorecard} erfüllt mindestens ${needed} von ${rules}`,
    pointsFor: (points, rule) => `${countPoints(points)} für ${rule}`,
    score: (scorecard, needed, points) =>
      `${scorecard} erreicht mindestens ${countPoints(needed)}, gezählt werden ${points}`,
  },
};

function countPoints(points: number): string {
  return points === 1 ? "1 Punkt" : `${points} Punkte`;
}
