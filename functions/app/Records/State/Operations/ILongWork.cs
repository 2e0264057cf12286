namespace Ham4Db.Functions.Records;

/// <summary>The stored record of work with many steps, from which any manager can continue it.</summary>
/// <typeparam name="T">The record itself.</typeparam>
internal interface ILongWork<out T>
    where T : class
{
    /// <summary>Its row.</summary>
    string Key { get; }

    /// <summary>Who requested it.</summary>
    string Actor { get; }

    /// <summary>Identifies the current step, so that a late save can be refused; null once the work has ended.</summary>
    string? Position { get; }

    /// <summary>The ID of the orchestration that drives it; empty before the first claim.</summary>
    string Runner { get; }

    /// <summary>The manager that started that orchestration.</summary>
    string Manager { get; }

    /// <summary>The record after a claim.</summary>
    T AssignTo(string runner, string manager);

    /// <summary>The record after a request to cancel; null if the work cannot be canceled now.</summary>
    T? Cancel(string actor, DateTimeOffset now);
}
