namespace Ham4Db.Storage.Tests.Sql;

public sealed class StoreAddressTests
{
    [Theory]
    [InlineData("mysql://u:p@h/s", "mysql://u@h:3306/s", "p")]
    [InlineData("MariaDB://u@h:3307", "mysql://u@h:3307/ham4db", "")]
    [InlineData("mysql://u:p@h1,h2:3307/", "mysql://u@h1:3306,h2:3307/ham4db", "p")]
    [InlineData(
        "postgres://u%40corp:p%25%40%2F@[fd00::1]:5433,h/s%20t",
        "postgresql://u@corp@[fd00::1]:5433,h:5432/s t",
        "p%@/"
    )]
    [InlineData("postgresql://u:a@b:c/d?e#f@h/s", "postgresql://u@h:5432/s", "a@b:c/d?e#f")]
    public void Its_parts_are_read(string text, string expected, string password)
    {
        var address = StoreAddress.Parse(text);
        Assert.Equal((expected, password), (address.ToString(), address.Password));
    }

    [Theory]
    [InlineData("sslmode=verify-full&sslrootcert=/etc/ca%20s.pem&sslcert=c&sslkey=k")]
    [InlineData("ssl-mode=VERIFY_IDENTITY&ssl_ca=/etc/ca s.pem&ssl-cert=c&ssl-key=k")]
    public void Options_have_the_names_of_both_worlds(string options)
    {
        var address = StoreAddress.Parse($"mysql://u@h/s?{options}");
        Assert.Equal(
            (StoreTls.VerifyFull, "/etc/ca s.pem", "c", "k"),
            (address.Tls, address.AuthorityFile, address.CertificateFile, address.KeyFile)
        );
    }

    [Theory]
    [InlineData("mysql://h/s", "no user")]
    [InlineData("mysql://:secret@h/s", "no user")]
    [InlineData("mysql://u:secret@/s", "no host")]
    [InlineData("mysql://u:secret@h,/s", "no host")]
    [InlineData("mysql://u:secret@h;x/s", "no host")]
    [InlineData("mysql://u:secret@h:99999/s", "port after the host 'h'")]
    [InlineData("mysql://u:secret@h,h:3306/s", "twice")]
    [InlineData("mysql://u:secret@h/s/t", "more than one part")]
    [InlineData("mysql://u:secret@h/s?sslmode=maybe", "sslmode")]
    [InlineData("mysql://u:secret@h/s?charset=utf8", "'charset', which is not known")]
    [InlineData("oracle://u:secret@h/s", "looks like mysql://")]
    public void What_is_wrong_is_told_without_the_password(string text, string expected)
    {
        var error = Assert.Throws<FormatException>(() => StoreAddress.Parse(text));
        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", error.ToString(), StringComparison.Ordinal);
    }
}
