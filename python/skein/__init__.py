"""Run Python functions and commands on the machines of your Skein swarm."""

from __future__ import annotations

from typing import Any, ContextManager

from .client import Change, Job, Lock, Mail, Message, Missed, NeedsAnswerError, Offer, Post, Receipt, Skein, SkeinError, Status, Task, home_folder
from .executor import Executor

__all__ = ["Change", "Executor", "Job", "Lock", "Mail", "Message", "Missed", "NeedsAnswerError", "Offer", "Post", "Receipt", "Skein", "SkeinError", "Status", "Task", "home_folder", "parallel_backend"]


def parallel_backend(**options: Any) -> ContextManager[Executor]:
    """Within this block, joblib and scikit-learn use the swarm. `options` are those of `Executor`."""
    from ._joblib import use_swarm

    return use_swarm(Executor(**options))
