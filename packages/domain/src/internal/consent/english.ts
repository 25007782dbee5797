import { questionPhrases } from "@quorate/receipt-check/internal/questions";
import type { Words } from "./words.ts";

/** The consent page in English. */
export const english: Words = {
  locale: "en",
  labels: {
    startTitle: "Someone's asking about you",
    codeTitle: "Enter your code",
    shareYes: "May we tell them yes?",
    shareNo: "May we tell them no?",
    question: "They ask whether your",
    asker: "Asked by (we haven't checked this)",
    unnamed: "Someone who gave no name",
    record: "Your record, which they don't see",
    code: "Your code",
    remember: "Stay signed in on my own device",
    identifier: "The asker needs your",
    signedInAs: "Signed in as",
    sentName: "They also get your name as we have it",
    privacy: "Privacy notice",
    contact: "Contact us",
    signIn: "Sign in",
    useCode: "I have a code",
    next: "Continue",
    agree: "I agree",
    decline: "Decline",
    switchAccount: "Use another account",
    signOut: "Sign out",
    moreTime: "I need more time",
    retry: "Try again",
    backTo: "Go back to",
  },
  sentences: {
    seeFirst: "You see the answer first. They get a yes or no, and only if you agree.",
    checkAddress: "Before you type a password, check that your browser shows our usual address.",
    getCode: "No code? Ask us for one. Never give it to the asker. It works once.",
    ownKey:
      "If you enrolled with your own key, you can instead paste this page's address into the Quorate app that you trust. Never type that key here.",
    recordChanged: "Your record has just changed, so nothing was sent. Please look again.",
    unsent: "Your “I agree” didn't take effect, so nothing was sent.",
    signedOut: "You're signed out of this page, so that nobody else sees your details.",
    ifAgreed:
      "If you already agreed, we've sent your consent or are about to. Don't apply again: ask them for the result.",
    idleSoon: "Are you still there? We'll sign you out in 30 seconds.",
    idleLimit: "We'll sign you out after two minutes on this screen.",
    closingIn: "Careful: questions are closing in on your exact number.",
    together: "Anyone with all your answers will know:",
    alsoSent:
      "They also learn that your ID details match ours, and get a number that stands for you in all our answers.",
    forever: "Agree only if your record is right. They can prove the answer to anyone, and you can't take it back.",
    noReason: "If you decline, they stop waiting. They don't learn why.",
    stillSignedIn: "You're still signed in to your account.",
    signOutHere: "If others use this device, sign out before you leave.",
    signOutTab: "Signing out opens a new tab. Come back to this one afterward.",
    signOutElsewhere:
      "We can't sign you out from here. If others use this device, sign out on your account's own site, or clear this browser's cookies.",
  },
  loginProblems: {
    setup:
      "Our sign-in isn't set up correctly. Nothing is wrong with your account. Please tell us, and ask for a code.",
    stale:
      "You have to sign in again for each question, but an earlier sign-in was reused. Sign out of your account with us, and try again.",
    slow: "The sign-in took too long. Please sign in again.",
    other: "The sign-in didn't work. Try again, or contact us.",
  },
  codeProblems: {
    codeMalformed: "A code has 16 letters and digits. Compare it with the one that we gave you.",
    codeUnknown: "This code has a typo, or it was used or has expired. Check it, or ask us for a new one.",
    codeNoIdentity: "We don't have your ID details. Ask us to add them.",
    codeOtherPerson:
      "The asker's ID details don't match this code's owner. Ask them to check your name, birth date and number.",
  },
  obstacles: {
    unknownLogin: ["We have no records for this account", "Use another account, or contact us."],
    noIdentity: [
      "We don't have your ID details",
      "We can't tell whether this question is about you. Ask us to add them.",
    ],
    otherPerson: [
      "This question doesn't match your account",
      "The asker gave another name, birth date or number than we have for you. Check that you're signed in as yourself. If you are, their details or ours need a correction.",
    ],
    noRecord: ["We have no record that answers this", "Yours may have ended. If that's wrong, contact us."],
    severalRecords: [
      "We have more than one record for you",
      "You may have several jobs, and an answer about just one could be wrong. Ask us to add them up.",
    ],
    jobsOpen: [
      "We don't know yet which jobs you have",
      "More than one employer lists you. Until we know whether you changed jobs or have several, an answer could be wrong. Tell us which it is, or try again after the next payroll.",
    ],
    jobOutdated: [
      "We have no current pay for one of your jobs",
      "An answer without it could be wrong. Tell us if that job has ended, or try again after the next payroll.",
    ],
    recordHeldBack: [
      "We have to check your record first",
      "Something in an employer's data about you is unclear, so an answer could be wrong. Contact us.",
    ],
    notAddable: [
      "We have more than one record for you",
      "They can't be added up, and an answer about just one could be wrong.",
    ],
    thresholdLimit: [
      "They've asked too many different questions",
      "More answers could reveal your exact number, so we won't give them this one.",
    ],
    budgetSpent: [
      "Your record has reached its answer limit",
      "The limit makes it harder to guess your numbers. It renews in early January. Contact us if you can't wait.",
    ],
  },
  endings: {
    sending: [
      "Sending your consent",
      "This can take a few minutes. We'll send it even if you close this page, unless your record changes first.",
    ],
    delayed: ["Your consent isn't sent yet", "We keep trying until the asker's deadline, even if you close this page."],
    sent: ["Your consent was sent", "They can now get the answer."],
    declined: ["You declined", "They learn that you declined, but not why."],
    ended: [
      "This link doesn't work anymore",
      "It was used, has expired or isn't complete. If you haven't agreed and still want to, ask its sender for a new one.",
    ],
    refused: [
      "We don't answer this asker",
      "They aren't on our list, or their software is too old to prove who they are. They learn nothing about you.",
    ],
    lost: [
      "We couldn't finish your sign-in",
      "Allow cookies for this site, and open the asker's link again in this browser.",
    ],
    failed: ["That didn't work", "We can't handle this right now. Try again in a minute."],
  },
  names: new Map(),
  phrases: questionPhrases,
};
