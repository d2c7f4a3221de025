/*
 * One lock and two machines, S and B. S hands the lock over between its own claims before the log records that, and may
 * lag behind the log. The claims of both machines are numbered in log order.
 *
 * PROPERTIES
 *   alone            mutual exclusion, except for a force-released claim until S learns of the release
 *   in_line          no claim starts using the lock before all earlier claims of the other machine have ended
 *   tokens_grow      each use starts with a token above all earlier ones, unless its claim was already force-released
 *   same_token       the log grants a handed-over claim the same token that the claim has already used
 * STEPS AND THEIR IMPLEMENTATION
 *   join             core/locks/lock-table.ts requestAll: granted or queued, with or without a ticket
 *   leave            #endAll for lock-abandoned: S's entries come at any time after the end of the use, in any order
 *   force            forceRelease of the holder recorded in the log, with or without a lock delay
 *   expire           endSession; that it is never early is shown by session-lock.pml
 *   next, grant      #grantWaiting, #grantFirst: the token is the ticket, or else the slot of the grant
 *   MAY_USE          core/locks/local-handoff.ts findLocalHolder, on what S has applied, and only while S trusts its lease
 *   see              S applies one more entry and stops the claims that it revokes: runtime/lock-claims.ts
 *   ended            lock-claims.ts: a claim ends, even one that was never used
 *   tick             as in session-lock.pml: when its trust ends, S has stopped what it runs
 * ABSTRACTED
 *   The log is one sequence of applied entries (paxos.pml), and S lags by up to LAG entries. B uses the lock only as the
 *   log grants it. S never sleeps and opens no new session after an expiry. No lock delay follows an expiry:
 *   session-lock.pml covers a machine that sleeps through the loss of its session. Whether the delay is that of the claim
 *   in use is not checked. Slots are counted only for requests and for grants without a ticket.
 * TWINS (faulty variants; each must fail)
 *   PASS_ANY         S skips other machines' claims to reach its own next one
 *   PASS_BEFORE_END  S hands over a lock that is still in use
 *   PASS_UNTRUSTED   S hands over the lock although it no longer trusts its lease
 *   TOKEN_AT_GRANT   the token of every waiter is the slot of its grant, while S uses that of the request
 *   TICKET_BEHIND_NONE  a claim gets a ticket behind one that has none
 */
#define TTL 2
#define TRUST 1
#ifndef CLAIMS
#define CLAIMS 4
#endif
#ifndef FORCES
#define FORCES 1
#endif
#ifndef LAG
#define LAG 3
#endif

hidden byte alone, in_line, tokens_grow, same_token; /* claims: never set, they only label the assertions */
hidden byte n;

/* the wait queue: two bits per claim */
#define WAITS 1
#define HOLDS 2
#define OVER 3
#define AT(places,c) ((places >> (2 * (c))) & 3)
#define IS_IN(places,c) (AT(places,c) == WAITS || AT(places,c) == HOLDS)
#define BIT(c) (1 << (c))

/* the replicated state */
short line;
bool delayed;
bool alive = true;         /* the session of S */
byte token[CLAIMS];        /* the ticket, or else the grant's token; 0 if none yet */
byte joined, slots, forces;
byte ofS, ticketed, taken; /* bitmasks by claim: owned by S, has a ticket, force-released */
/* S: its applied state, and the entries it has yet to apply */
short seen;
chan news = [LAG] of { short };
byte ended;                /* bitmask by claim: S has stopped using it, whatever the log says */
/* bitmasks by claim: has ever used the lock, is using it now */
byte had, uses;
byte largest;              /* largest token so far */
/* real time since S's last renewal was applied, since its trusted renewal was sent, and since the pending one was sent */
byte age, trustAge, sentAge;
byte sent;                 /* 1 in flight, 2 applied */

#define OLDER(x,most) if :: x < most -> x++ :: else fi
#define ANY(p) (p(0) || p(1) || p(2) || p(3) || p(4))
#define HOLDS_IT(c) (AT(line,c) == HOLDS)
#define WAITS_FOR_IT(c) (AT(line,c) == WAITS)
#define WAITS_WITHOUT(c) (AT(line,c) == WAITS && !(ticketed & BIT(c)))
#define IS_FREE (!delayed && !ANY(HOLDS_IT))

/* Only the order of slots matters: up to 7 grants fit between two requests. */
#define REQUEST(c) (8 * ((c) + 1))

inline put(c, place) { line = (line & ~(3 << (2 * (c)))) | (place << (2 * (c))) }

inline grant(c) {
  if
#ifdef TOKEN_AT_GRANT
  :: true ->
#else
  :: !(ticketed & BIT(c)) ->
#endif
     slots++;
     assert(!(had & BIT(c)) || token[c] == slots || same_token);
     token[c] = slots
  :: else
  fi;
  put(c, HOLDS)
}

inline next() {
  if
  :: IS_FREE ->
     n = 0;
     do :: n < CLAIMS && !WAITS_FOR_IT(n) -> n++ :: else -> break od;
     if :: n < CLAIMS -> grant(n) :: else fi
  :: else
  fi;
  news!line
}

inline join(bits, wantsTicket) {
  slots = REQUEST(joined);
  ofS = ofS | bits;
  if
  :: IS_FREE && !ANY(WAITS_FOR_IT) -> token[joined] = slots; put(joined, HOLDS)
  :: else ->
     if
#ifdef TICKET_BEHIND_NONE
     :: wantsTicket ->
#else
     :: wantsTicket && !ANY(WAITS_WITHOUT) ->
#endif
        ticketed = ticketed | BIT(joined); token[joined] = slots
     :: else
     fi;
     put(joined, WAITS)
  fi;
  joined++;
  news!line
}

inline leave(c) { uses = uses & ~BIT(c); put(c, OVER); next() }

inline force(c, hasDelay) {
  forces++; taken = taken | BIT(c); delayed = hasDelay;
  if :: !(ofS & BIT(c)) -> uses = uses & ~BIT(c) :: else fi;
  put(c, OVER); next()
}

inline expire() {
  alive = false; sent = 0; sentAge = 0;
  n = 0;
  do
  :: n < joined -> if :: ofS & BIT(n) -> put(n, OVER) :: else fi; n++
  :: else -> break
  od;
  next()
}

/* the condition on S's earlier claims for a hand-over, in S's view of the log */
#ifdef PASS_BEFORE_END
#define HAS_ENDED(c) ((ended | had) & BIT(c))
#else
#define HAS_ENDED(c) (ended & BIT(c))
#endif
#ifdef PASS_ANY
#define IS_PASSED_OVER(c) (!(ofS & BIT(c)) && AT(seen,c) == WAITS)
#else
#define IS_PASSED_OVER(c) false
#endif
#define IS_BEHIND(c) \
  (AT(seen,c) == OVER || IS_PASSED_OVER(c) || ((ofS & BIT(c)) && HAS_ENDED(c) && (AT(seen,c) == HOLDS || (ticketed & BIT(c)))))
#define IS_SEEN_HELD(c) (AT(seen,c) == HOLDS)
#define IS_PASSED_TO(c) (AT(seen,c) == WAITS && (ticketed & BIT(c)) && ANY(IS_SEEN_HELD) && \
  (c < 1 || IS_BEHIND(0)) && (c < 2 || IS_BEHIND(1)) && (c < 3 || IS_BEHIND(2)) && (c < 4 || IS_BEHIND(3)))
#define TRUSTS (trustAge < TRUST)
#ifdef PASS_UNTRUSTED
#define MAY_PASS true
#else
#define MAY_PASS TRUSTS
#endif
#define MAY_USE(c) \
  ((ofS & BIT(c)) -> (!(ended & BIT(c)) && ((TRUSTS && AT(seen,c) == HOLDS) || (MAY_PASS && IS_PASSED_TO(c)))) : AT(line,c) == HOLDS)

inline use(c) {
  n = 0;
  do
  :: n < c ->
     assert(!(ofS & BIT(n)) == !(ofS & BIT(c)) || AT(line,n) == OVER || in_line);
     n++
  :: else -> break
  od;
  assert(!(uses & ~taken) || (taken & BIT(c)) || alone);
  assert(token[c] > largest || (taken & BIT(c)) || tokens_grow);
  if :: token[c] > largest -> largest = token[c] :: else fi;
  had = had | BIT(c); uses = uses | BIT(c)
}

/* ends the claim's use, if any, and clears its unused variables to reduce the state space */
inline forget(c) {
  uses = uses & ~BIT(c); had = had & ~BIT(c); ended = ended & ~BIT(c); taken = taken & ~BIT(c);
  ofS = ofS & ~BIT(c); ticketed = ticketed & ~BIT(c); token[c] = 0
}

inline see() {
  news?seen;
  n = 0;
  do
  :: n < CLAIMS -> if :: AT(seen,n) == OVER -> forget(n) :: else fi; n++
  :: else -> break
  od;
  n = 0
}

inline tick() {
  OLDER(age, TTL); OLDER(trustAge, TRUST); if :: sent != 0 -> OLDER(sentAge, TRUST) :: else fi;
  if :: trustAge >= TRUST -> uses = uses & ~ofS :: else fi
}

#define GOES_ON nfull(news)
#define CLAIM(c) \
  :: d_step { !(had & BIT(c)) && MAY_USE(c) -> use(c) } \
  :: d_step { (ofS & BIT(c)) && IS_IN(line,c) && !(ended & BIT(c)) -> ended = ended | BIT(c); uses = uses & ~BIT(c) } \
  :: d_step { GOES_ON && IS_IN(line,c) && (!(ofS & BIT(c)) || (ended & BIT(c))) -> leave(c) } \
  :: d_step { GOES_ON && forces < FORCES && AT(line,c) == HOLDS -> force(c, false) } \
  :: d_step { GOES_ON && forces < FORCES && AT(line,c) == HOLDS -> force(c, true) }
#define JOIN(wantsTicket) \
  :: d_step { GOES_ON && joined < CLAIMS && alive -> join(BIT(joined), wantsTicket) } \
  :: d_step { GOES_ON && joined < CLAIMS -> join(0, wantsTicket) }

init {
  do
  JOIN(true)
  JOIN(false)
  CLAIM(0) CLAIM(1) CLAIM(2)
#if CLAIMS > 3
  CLAIM(3)
#endif
#if CLAIMS > 4
  CLAIM(4)
#endif
  :: d_step { GOES_ON && delayed -> delayed = false; next() }
  :: d_step { GOES_ON && alive && age >= TTL -> expire() }
  :: d_step { nempty(news) -> see() }
  /* the lease of S */
  :: d_step { alive -> tick() }
  :: d_step { alive && sent == 0 -> sent = 1; sentAge = 0 }
  :: d_step { alive && sent == 1 -> sent = 2; age = 0 }
  :: d_step { sent == 2 -> sent = 0; trustAge = sentAge; sentAge = 0 }
  od
}
