// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {JobStatus, Terms, Verdict} from "../../../contracts/types/Job.sol";

/// @notice One place's history. A time is zero if the event hasn't happened.
struct Course {
    uint40 committedAt;
    uint40 declinedAt;
    uint40 promotedAt; // of a spare
    uint8 seat; // that the spare took
    bool isOpen; // the vote was revealed
    bool isVoid; // a set member that declined or made a conflicting commitment, so it can't reveal
    uint8 outcome; // the committed outcome
    bytes32 resultHash; // the committed result hash
}

/// @notice Everything that determines a job's status and settlement.
struct History {
    Terms terms;
    uint256 openedAt;
    uint256 setFrom; // the start of the reveal phase after a set, or zero without one
    Course[] places;
}

/// @notice A place's entry in a commitment set.
struct Member {
    bool isIn;
    bool differs; // it conflicts with the place's on-chain commitment
    uint8 outcome;
    bytes32 resultHash;
}

/// @notice How a job ends: rows M1 to M12.
struct Ending {
    bool accepted;
    uint8 outcome; // accepted
    bytes32 resultHash; // accepted
    uint256 agreeing; // the size of the majority, or zero
    Verdict[] verdicts;
    uint256[] paid; // compensation by place
    bool[] quarantined; // by place
    bool[] burnt; // late bond, by place
    uint256 refund;
}

/// @notice A provider's probation state.
struct Probation {
    uint32 number;
    uint40 since; // zero if Aligned verdicts ended the latest probation
    uint40 lastFaultAt;
    uint8 alignedInRow;
}

/// @title A reference model of docs/protocol/lifecycle.md
/// @notice Implements the spec independently of the contract, with plain loops instead of bitmaps, packed words or
/// Boyer-Moore counting. An integration test compares it with `core` on test/vectors.
library JobModel {
    uint256 private constant BPS = 10_000;
    uint256 private constant PROBATION = 180 days;

    // Places

    function isSeat(History memory job, uint256 place) internal pure returns (bool) {
        return place < job.terms.seats;
    }

    function isShadow(History memory job, uint256 place) internal pure returns (bool) {
        return place >= uint256(job.terms.seats) + job.terms.spares;
    }

    function isStandby(History memory job, uint256 place) internal pure returns (bool) {
        return !isSeat(job, place) && !isShadow(job, place) && job.places[place].promotedAt == 0;
    }

    /// @notice Returns a seat's current occupant: the original place, or the latest spare promoted to it.
    function occupantOf(History memory job, uint256 seat) internal pure returns (uint256 occupant) {
        occupant = seat;
        uint256 latest;
        for (uint256 place = job.terms.seats; place < job.places.length; ++place) {
            Course memory course = job.places[place];
            if (course.promotedAt == 0 || course.seat != seat || course.promotedAt < latest) continue;
            (occupant, latest) = (place, course.promotedAt);
        }
    }

    function windowOf(History memory job, uint256 place) internal pure returns (uint256 start) {
        start = job.places[place].promotedAt;
        if (start == 0) start = job.openedAt;
    }

    function deadlineOf(History memory job, uint256 place) internal pure returns (uint256) {
        return windowOf(job, place) + job.terms.commitWindow;
    }

    function isLeft(History memory job, uint256 spare) internal pure returns (bool) {
        return isStandby(job, spare) && job.places[spare].declinedAt == 0;
    }

    function sparesLeft(History memory job) internal pure returns (uint256 left) {
        uint256 end = uint256(job.terms.seats) + job.terms.spares;
        for (uint256 place = job.terms.seats; place < end; ++place) if (isLeft(job, place)) ++left;
    }

    function isVacant(History memory job, uint256 seat, uint256 time) internal pure returns (bool) {
        uint256 occupant = occupantOf(job, seat);
        Course memory course = job.places[occupant];
        if (course.declinedAt != 0) return true;
        return course.committedAt == 0 && time >= deadlineOf(job, occupant);
    }

    // Status, S0 to S4

    /// @notice Rows R0 to R4.
    function revealAt(History memory job) internal pure returns (uint256 start) {
        if (job.setFrom != 0) return job.setFrom; // R0
        bool all = true;
        uint256 lastDeadline; // of any weighted seat
        uint256 undecided; // latest deadline of an undecided seat
        uint256 lastCommit;
        uint256 lastDecline;
        for (uint256 place; place < job.places.length; ++place) {
            lastCommit = max(lastCommit, job.places[place].committedAt);
            if (!isShadow(job, place)) lastDecline = max(lastDecline, job.places[place].declinedAt);
        }
        uint256 shadows = shadowTime(job);
        for (uint256 seat; seat < job.terms.seats; ++seat) {
            uint256 occupant = occupantOf(job, seat);
            uint256 deadline = deadlineOf(job, occupant);
            lastDeadline = max(lastDeadline, deadline);
            if (job.places[occupant].committedAt != 0) continue;
            all = false;
            if (job.places[occupant].declinedAt == 0) undecided = max(undecided, deadline);
        }
        if (all) return max(lastCommit, shadows); // R1
        if (sparesLeft(job) == 0) return max(max(max(lastDecline, lastCommit), undecided), shadows); // R2
        return lastDeadline + job.terms.commitWindow / 2; // R3
    }

    /// @notice How long the reveal phase waits for shadows: until the end of the first quarter, or the last one's
    /// decision.
    function shadowTime(History memory job) internal pure returns (uint256 time) {
        for (uint256 place; place < job.places.length; ++place) {
            if (!isShadow(job, place)) continue;
            Course memory course = job.places[place];
            if (course.committedAt == 0 && course.declinedAt == 0) return firstQuarter(job);
            time = max(time, max(course.committedAt, course.declinedAt));
        }
    }

    function firstQuarter(History memory job) internal pure returns (uint256) {
        return job.openedAt + job.terms.commitWindow / 4;
    }

    function revealEnd(History memory job) internal pure returns (uint256) {
        for (uint256 place; place < job.places.length; ++place) {
            if (job.places[place].committedAt != 0) return revealAt(job) + job.terms.revealWindow;
        }
        return revealAt(job); // there is nothing to wait for
    }

    function statusAt(History memory job, uint256 time) internal pure returns (JobStatus) {
        if (time < revealAt(job)) return JobStatus.Committing;
        return time < revealEnd(job) ? JobStatus.Revealing : JobStatus.Settleable;
    }

    // Permissions, A3 to A6

    function mayCommit(History memory job, uint256 place, uint256 time) internal pure returns (bool) {
        if (place >= job.places.length) return false;
        Course memory course = job.places[place];
        if (course.committedAt != 0 || course.declinedAt != 0 || isStandby(job, place)) return false;
        if (isShadow(job, place)) {
            if (job.terms.flags & 2 != 0 && time >= firstQuarter(job)) return false;
            return statusAt(job, time) == JobStatus.Committing;
        }
        return time < deadlineOf(job, place);
    }

    function mayDecline(History memory job, uint256 place, uint256 time) internal pure returns (bool) {
        if (place >= job.places.length) return false;
        Course memory course = job.places[place];
        if (course.committedAt != 0 || course.declinedAt != 0) return false;
        return time < windowOf(job, place) + job.terms.commitWindow / 4;
    }

    function mayPromote(History memory job, uint256 time) internal pure returns (bool) {
        if (statusAt(job, time) != JobStatus.Committing || sparesLeft(job) == 0) return false;
        for (uint256 seat; seat < job.terms.seats; ++seat) if (isVacant(job, seat, time)) return true;
        return false;
    }

    /// @notice Every vacant seat, lowest first, gets the lowest spare left. Changes the history.
    function promote(History memory job, uint256 time) internal pure {
        uint256 spare = job.terms.seats;
        for (uint256 seat; seat < job.terms.seats; ++seat) {
            if (!isVacant(job, seat, time)) continue;
            while (spare < job.places.length && !isLeft(job, spare)) ++spare;
            if (spare == job.places.length) return;
            (job.places[spare].promotedAt, job.places[spare].seat) = (uint40(time), uint8(seat));
        }
    }

    // A11

    function maySet(History memory job, Member[] memory set, uint256 time) internal pure returns (bool) {
        if (job.setFrom != 0 || job.terms.flags & 2 == 0) return false;
        for (uint256 place; place < job.places.length; ++place) {
            Course memory course = job.places[place];
            if (course.isOpen) return false;
            // An omitted shadow gets the first quarter to commit.
            bool isUndecided = isShadow(job, place) && course.committedAt == 0 && course.declinedAt == 0;
            if (isUndecided && !set[place].isIn && time < firstQuarter(job)) return false;
        }
        return statusAt(job, time) != JobStatus.Settleable && time < job.openedAt + job.terms.commitWindow;
    }

    /// @notice Applies a commitment set to the history.
    function placeSet(History memory job, Member[] memory set, uint256 time) internal pure {
        uint256 start = revealAt(job);
        job.setFrom = time < start ? time : start;
        for (uint256 place; place < job.places.length; ++place) {
            Course memory course = job.places[place];
            if (!set[place].isIn) {
                // A promoted spare that hasn't committed returns to standby.
                if (course.committedAt == 0) (course.promotedAt, course.seat) = (0, 0);
                continue;
            }
            course.isVoid = course.declinedAt != 0 || (course.committedAt != 0 && set[place].differs);
            if (course.committedAt != 0) continue;
            (course.outcome, course.resultHash) = (set[place].outcome, set[place].resultHash);
            course.committedAt = uint40(time);
        }
    }

    /// @notice Whether there is a reveal, and every place that committed and didn't decline has revealed.
    function isComplete(History memory job) internal pure returns (bool any) {
        for (uint256 place; place < job.places.length; ++place) {
            if (job.places[place].committedAt == 0 || job.places[place].declinedAt != 0) continue;
            if (!job.places[place].isOpen) return false;
            any = true;
        }
    }

    // Votes

    function isComputed(Course memory vote) internal pure returns (bool) {
        return (vote.outcome == 1 || vote.outcome == 2) && vote.resultHash != 0;
    }

    function isReport(Course memory vote) internal pure returns (bool) {
        return vote.outcome == 3 && vote.resultHash == 0;
    }

    function areEqual(Course memory a, Course memory b) internal pure returns (bool) {
        return a.outcome == b.outcome && a.resultHash == b.resultHash;
    }

    /// @notice Counts the seats and promoted spares that revealed this vote.
    function support(History memory job, Course memory vote) internal pure returns (uint256 votes) {
        for (uint256 seat; seat < job.terms.seats; ++seat) {
            Course memory other = job.places[occupantOf(job, seat)];
            if (other.isOpen && areEqual(vote, other)) ++votes;
        }
    }

    // Money, M1 to M12

    function share(uint256 amount, uint256 bps) internal pure returns (uint256) {
        return (amount * bps) / BPS;
    }

    function escrowOf(Terms memory terms) internal pure returns (uint256 escrow) {
        uint256 highest;
        for (uint256 place; place < terms.places.length; ++place) {
            uint256 price = terms.places[place].price;
            if (place >= uint256(terms.seats) + terms.spares) {
                escrow += price;
                continue;
            }
            highest = max(highest, price);
            if (place >= terms.seats) escrow += share(price, terms.standbyBps);
        }
        escrow += highest * terms.seats + terms.carrierFee;
    }

    function endingOf(History memory job) internal pure returns (Ending memory ending) {
        uint256 count = job.places.length;
        (ending.verdicts, ending.paid) = (new Verdict[](count), new uint256[](count));
        (ending.quarantined, ending.burnt) = (new bool[](count), new bool[](count));

        Course memory majority; // the answer of more than half of the seats, if there is one
        bool anyOpen;
        for (uint256 place; place < count; ++place) anyOpen = anyOpen || job.places[place].isOpen;
        for (uint256 seat; seat < job.terms.seats; ++seat) {
            Course memory vote = job.places[occupantOf(job, seat)];
            if (!vote.isOpen || (!isComputed(vote) && !isReport(vote))) continue;
            uint256 votes = support(job, vote);
            if (2 * votes <= job.terms.seats) continue;
            (majority, ending.agreeing) = (vote, votes);
        }
        ending.accepted = ending.agreeing >= job.terms.quorum;
        if (ending.accepted) (ending.outcome, ending.resultHash) = (majority.outcome, majority.resultHash);

        ending.refund = escrowOf(job.terms) - job.terms.carrierFee;
        for (uint256 place; place < count; ++place) {
            _judge(job, ending, majority, anyOpen, place);
            ending.refund -= ending.paid[place];
        }
    }

    function _judge(
        History memory job,
        Ending memory ending,
        Course memory majority,
        bool anyOpen,
        uint256 place
    ) private pure {
        Course memory course = job.places[place];
        uint256 callout = share(job.terms.places[place].price, job.terms.calloutBps);
        bool forReport = ending.accepted && isReport(majority);
        if (course.declinedAt != 0 && course.committedAt == 0) {
            ending.verdicts[place] = Verdict.Declined; // M9
        } else if (isStandby(job, place)) {
            ending.verdicts[place] = Verdict.Standby; // M11
            ending.paid[place] = share(job.terms.places[place].price, job.terms.standbyBps);
        } else if (isShadow(job, place) && course.committedAt == 0) {
            ending.verdicts[place] = Verdict.None; // M12
        } else if (!course.isOpen) {
            ending.verdicts[place] = Verdict.Late; // M10
            ending.burnt[place] = anyOpen;
        } else if (isReport(course)) {
            ending.verdicts[place] = Verdict.Reported; // M2, M4, M8
            if (forReport) ending.paid[place] = callout;
        } else if (!isComputed(course)) {
            ending.verdicts[place] = Verdict.Reported; // M8
        } else if (ending.accepted && areEqual(course, majority)) {
            ending.verdicts[place] = Verdict.Aligned; // M1
            ending.paid[place] = job.terms.places[place].price;
        } else if (job.terms.bond != 0 && isComputed(majority) && !areEqual(course, majority)) {
            ending.verdicts[place] = Verdict.Fault; // M5
            ending.quarantined[place] = true;
        } else if (ending.accepted && isComputed(majority)) {
            ending.verdicts[place] = Verdict.Dissent; // M6
        } else {
            ending.verdicts[place] = forReport ? Verdict.Overruled : Verdict.Undecided; // M3, M7
            ending.paid[place] = callout;
        }
    }

    // Standing, T1 to T7

    function lasts(Probation memory probation, uint256 time) internal pure returns (bool) {
        return probation.since != 0 && time < probation.lastFaultAt + PROBATION;
    }

    /// @notice The standing after a verdict.
    /// @return after_ the standing
    /// @return burns whether earlier quarantine in the job's token is burned, up to the bond
    function afterVerdict(
        Probation memory before,
        Verdict verdict,
        uint256 openedAt,
        uint256 time
    ) internal pure returns (Probation memory after_, bool burns) {
        after_ = Probation(before.number, before.since, before.lastFaultAt, before.alignedInRow);
        bool counts = lasts(before, time) && openedAt > before.since;
        if (verdict == Verdict.Aligned && counts) {
            if (++after_.alignedInRow == 3) after_.since = 0; // T1
        } else if (verdict == Verdict.Late && counts) {
            after_.alignedInRow = 0; // T2
        } else if (verdict == Verdict.Fault) {
            after_.lastFaultAt = uint40(time); // T5, T6, T7
            if (lasts(before, time) && !counts) return (after_, false); // T6
            burns = counts; // T7
            if (!burns) ++after_.number; // T5
            (after_.since, after_.alignedInRow) = (uint40(time), 0);
        }
    }

    function max(uint256 a, uint256 b) internal pure returns (uint256) {
        return a > b ? a : b;
    }
}
